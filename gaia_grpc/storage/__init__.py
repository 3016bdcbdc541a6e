"""Storage: the data directory of one peer, with its log and its snapshots.

api.py                the interface that the node uses
directory.py          opens, locks and creates a data directory; the peer's identity
stopped.py            reads the directory of a stopped peer, without changing it
applied.py            what a peer may ever have applied, for `gaia repair`

sqlite_log.py         the log, in SQLite
database.py           one SQLite database: opening, transactions, errors
rows.py               the checksums of its rows
free_pages.py         gives free space back; removes deleted data for good
wal_check.py          tells a torn end of the journal from real damage
journal_rows.py       reads commit numbers from the pages behind that end

snapshots.py          the snapshot files of a peer
snapshot_handles.py   one such file, open for writing, reading or receiving
snapshot_file.py      the layout of a snapshot file
backup_file.py        a snapshot in a file anywhere
sealed_file.py        a file that only its passphrase opens
sealed_archive.py     small files in one such file
files.py              the file operations that snapshots need
spare_files.py        the same when the process has used up its file descriptors
"""

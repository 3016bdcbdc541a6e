"""Parts of the commands for a secure cluster.

credentials.py    `--credentials FILE`
expiry.py         how long certificates are valid
handing_over.py   files and links for people and programs
invitation.py     makes join tokens
joining.py        `gaia serve --join-token`
last_uses.py      when tokens were last used
recovery.py       `gaia access ca` and `gaia access recover`
secret_output.py  keeps printed secrets out of public files
"""

"""`gaia init`: makes a machine with systemd a member of a secure cluster.

Each step looks at what is there and adds what is missing, so any run can be repeated.

command.py       the flags
choices.py       what the operator wants: for this run, and the settings that later runs keep
questions.py     asks for them in a terminal
steps.py         the order of all steps
checks.py        finds ordinary mistakes before anything is changed
clock.py         warns of a clock that is plainly wrong
adoption.py      finds the programs of a machine that was set up by hand
machine.py       paths, folders and files; keeps the operator's edits; prints each step
files.py         the content of those files, from deploy/systemd
installed.py     reads the units with the operator's edits
users.py         a user for each program, and the files that each may read
units.py         starts units with systemctl
peer.py          creates, joins or restores the cluster
revocation.py    ends the operators' tokens of lost disks
programs.py      the pages and the grader; the credentials of each program
backups.py       the nightly backups
recovery_key.py  the key that encrypts them
first_class.py   rosters, names, teachers and apps
"""

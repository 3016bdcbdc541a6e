"""`gaia init`: makes a machine with systemd a member of a secure cluster.

Each step looks at what is there and adds what is missing, so any run can be repeated.

command.py       the flags
choices.py       what the operator wants: for this run, and the settings that later runs keep
questions.py     asks for them in a terminal
steps.py         the order of all steps
checks.py        finds ordinary mistakes before anything is changed
machine.py       paths, folders and files; keeps the operator's edits; prints each step
files.py         the content of those files, from deploy/systemd
units.py         starts units with systemctl
peer.py          creates, joins or restores the cluster
programs.py      the pages, the grader and the backups, each with its own credentials
first_class.py   rosters, names, teachers and apps
"""

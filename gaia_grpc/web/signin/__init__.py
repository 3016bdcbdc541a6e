"""Identifies people by the school's own systems. The cluster gets ids and never a name.

config.py         the file of `--doors`
names.py          names from the roster's file and from an LMS; tells equal ones apart

oidc.py           /signin: teachers sign in by OpenID Connect
lti.py            /lti/: teachers and students come from an LMS, by LTI 1.3
platforms.py      each LMS, from the file or from the cluster; GAIA's own key
registration.py   an LMS registers itself
linking.py        the activity of a link, and the list from which a teacher picks one
admission.py      where a launch leads: the board, an activity, or its preview
courses.py        what an LMS says of a course: roles, groups and members
rosters.py        what a launch does to the roster in the cluster
leaving.py        takes from a teacher the courses that she has left
provider.py       requests to a provider or an LMS, and the check of its ID tokens
browser.py        what a browser sends and keeps: forms, cookies, sealed state
tokens.py         asks the cluster for a teacher's token, and ends it
pages.py          the pages and refusals that people see, in their language
launch.js         the script of the pages of a launch

`config` and `names` need no package of the extra `web`.
"""

"""The cases with a web process.

pages.py      alerts on 100 open web pages
browsers.py   metrics from 2,000 browsers with a pass each
simulated.py  a browser that costs little, and sends as the JavaScript SDK does
capacity.py   the most students of a school, by gRPC and by browser
grid.py       from a student's press to the teacher's grid; a class that joins at once
imports.py    the students' page, while teachers import costly files and export long answers
passes.py     requests for help, while ten passes send all they can
costly.py     the requests of these ten
"""

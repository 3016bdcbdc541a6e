"""Students who join a classroom by a code, and classes that a teacher makes.

names.py        the names that teachers have typed
holds.py        codes, and the holds of devices on names
devices.py      which answers a device may see, also in the next lesson
home.py         whether a student works at home
links.py        personal links for homework, which need no hold
places.py       who is online, and at which question
own_classes.py  makes, changes and deletes a teacher's own class
work.py         what one student sees: the open and closed sets, and her own answers
"""

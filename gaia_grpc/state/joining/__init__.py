"""Students who join a classroom by a code, and classes that a teacher makes.

names.py        the names that teachers have typed
holds.py        codes, and the holds of devices on names
own_classes.py  makes, changes and deletes a teacher's own class
work.py         what one student sees: the open sets, and her own answers
"""

"""`make long`: all tests with their repetitions, in parts whose results are kept.

parts.py      the parts, and the test files of each
results.py    the last result of each part, and the table
__main__.py   runs the parts
"""

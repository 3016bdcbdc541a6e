"""Reads recorded logs of real students as metrics, sorted by time.

reading.py     reads a log of any format
metric.py      one metric of a log
tables.py      the formats that are tables
statements.py  an export of xAPI statements
"""

from gaia_grpc.classroom.recordings.metric import RecordedMetric
from gaia_grpc.classroom.recordings.reading import Recording, RecordingFormat, read_recording

__all__ = ["RecordedMetric", "Recording", "RecordingFormat", "read_recording"]

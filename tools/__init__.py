"""Programs that measure and tune GAIA. They run from a clone, and are not installed.

benchmarks/     `make bench`
evaluation/     `make evaluate`, `make fit` and `make fit-grader`
"""

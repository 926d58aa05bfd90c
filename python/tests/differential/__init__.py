"""Runs two random sequences of fsspec calls for each seed.

The first (sequence.py) runs on a bare store and through cadastre://, and comparison.py compares results and contents.
The second (mistakes.py) has calls on which bare drivers lose files, so audit.py checks it against rules instead.
PythonDifferentialTest in the module tests-stores starts the store and the master, and runs this package.
"""

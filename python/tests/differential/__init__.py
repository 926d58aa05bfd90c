"""Runs one random sequence of fsspec calls on a bare store and through cadastre://, and compares results and contents.

PythonDifferentialTest in the module tests-stores starts the store and the master, and runs this package.
"""

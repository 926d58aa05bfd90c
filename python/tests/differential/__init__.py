"""Runs two random sequences of fsspec calls for each seed.

The first (sequence.py) runs on a bare store and through cadastre://, and comparison.py compares results and contents.
The mounts are exact, and another program writes and deletes files between the calls.
The second (mistakes.py) has calls on which bare drivers lose files, so audit.py checks it against rules instead.
No contents may be lost, no partial or temporary file may be left, and nobody may gain access. The kernel decides about access
to local files, so that check needs root.

PythonDifferentialTest in the module tests/stores starts the master, mounts the store twice, and runs this package. CI runs
5 seeds on a disk, and 5 on a bucket in all demanding modes. `scripts/check python-differential` adds HDFS, over WebHDFS.
"""

"""Reading and writing one file. Start with reading.py and writing.py."""

"""Copies, moves, and calls with many files. Start with transfers.py, which states their rules."""

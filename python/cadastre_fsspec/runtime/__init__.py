"""What a process, a call and its threads share. Start with calls.py."""

"""Names and attributes, from the masters' HTTP API. Start with namespace.py; masters.py sends its requests."""

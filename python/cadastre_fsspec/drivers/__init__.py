"""The stores' own file systems, and the requests for objects. Start with stores.py. Nothing here calls the masters."""

"""The stream of new files behind the Spark source. Start with stream.py. Nothing here imports Spark."""

"""The first field of every request. An older master refuses it before it does anything else. scripts/release sets the version."""

FIELD = "clientVersion"
VERSION = "0.6.0"

"""The careless operator. See README.md."""

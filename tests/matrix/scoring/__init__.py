"""The score: how often the four views name the true cause, in a random sequence of faults. score.py runs it."""

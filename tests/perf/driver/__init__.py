"""What run.py measures with, and what it measures."""

import sys
from pathlib import Path

# This package builds on tests/harness.
sys.path.append(str(Path(__file__).resolve().parents[2]))

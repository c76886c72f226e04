"""The careless operator. See README.md."""

import sys
from pathlib import Path

# The hosts, the network and the clients are those of the matrix.
sys.path.append(str(Path(__file__).resolve().parents[1] / "matrix"))

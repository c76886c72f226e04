"""What a cell is played with: hosts, a network, clients, a monitor and an operator."""

import sys
from pathlib import Path

# This package builds on tests/harness.
sys.path.append(str(Path(__file__).resolve().parents[2]))

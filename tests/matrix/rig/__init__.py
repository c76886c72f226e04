"""What a cell is played with: hosts, a network, clients, a monitor and an operator."""

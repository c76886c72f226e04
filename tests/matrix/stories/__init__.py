"""What happens to a cluster. A story is a function with @story in any file of this folder; the file's name is its group."""

from dataclasses import dataclass, field
from typing import Callable

STORIES = {}


@dataclass
class Story:
    name: str
    group: str
    play: Callable
    flags: dict = field(default_factory=dict)     # of etcd
    settings: dict = field(default_factory=dict)  # of the monitor
    needs: str | None = None                      # one of Deployment.features
    upgrades: bool = False                        # members begin with the previous minor version
    overlaps: bool = False                        # can be the second story of a cell
    slows_disk: bool = False                      # members start with a disk that can be slowed down
    weight: int = 1                               # how many ordinary cells it counts as


def story(**options):
    def register(play):
        name = play.__name__.replace("_", "-")
        STORIES[name] = Story(name, play.__module__.rpartition(".")[2], play, **options)
        return play
    return register

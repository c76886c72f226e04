"""A cell is one story on one deployment, with a version of etcd and the other options of a run."""

import importlib
import pkgutil
import random
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cache
from pathlib import Path

import deployments
import stories
from harness import etcds
from harness.hosts.deployment import Deployment
from scoring import sequence

GROUPS = ("members", "network", "resources", "data", "operations")


def modules_of(package):
    return [importlib.import_module(f"{package.__name__}.{module.name}") for module in pkgutil.iter_modules(package.__path__)]


@cache
def all_deployments():
    """The cheapest first."""
    found = {value for module in modules_of(deployments) for value in vars(module).values()
             if isinstance(value, type) and issubclass(value, Deployment) and value.name}
    return {each.name: each for each in sorted(found, key=lambda each: (each.weight, each.name))}


@cache
def all_stories():
    modules_of(stories)
    return {each.name: each for each in sorted(stories.STORIES.values(), key=lambda each: (*GROUPS, each.group).index(each.group))}


@dataclass(frozen=True)
class Cell:
    name: str  # deployment/story
    version: str
    program: Path
    members: int = 3
    pair: bool = False
    jwt: bool = False
    auto: bool = False
    seed: int | None = None  # of the overlap
    records: bool = False
    sequence: Sequence = ()  # the steps of a part of the score, instead of a story

    @property
    def deployment(self):
        return all_deployments()[self.name.partition("/")[0]]

    @property
    def story(self):
        return sequence.STORY if self.sequence else all_stories()[self.name.partition("/")[2]]

    @property
    def etcd(self):
        return etcds.by_minor()[self.version]

    @property
    def first_etcd(self):
        return etcds.before(self.version) if self.story.upgrades else self.etcd

    @property
    def variant(self):
        """Empty for an ordinary cell."""
        words = (self.members != 3 and f"members{self.members}", self.pair and "pair", self.jwt and "jwt", self.auto and "auto",
                 self.seed is not None and f"overlap{self.seed}")
        return "-".join(filter(None, words))

    @property
    def weight(self):
        return self.deployment.weight + self.story.weight - 1

    @property
    def slows_disk(self):
        return self.story.slows_disk or (self.seed is not None and self.overlap()[0].slows_disk)

    def left_out(self):
        """Why the cell makes no sense, or None."""
        if self.story.needs and self.story.needs not in self.deployment.features:
            return f"the deployment has no {self.story.needs}"
        if self.pair and self.deployment.no_pair:
            return self.deployment.no_pair
        if self.records and self.deployment.no_recording:
            return self.deployment.no_recording
        if not self.first_etcd:
            return "the previous minor version of etcd is not installed"
        return self.deployment.left_out.get(self.story.name)

    def overlap(self):
        """The second story, its head start, and when the monitor is restarted: both in seconds."""
        choice = random.Random(f"{self.seed} {self.name}")
        second = choice.choice([each for each in all_stories().values() if each.overlaps and each.name not in self.deployment.left_out])
        return second, choice.uniform(5, 60), choice.uniform(5, 120)

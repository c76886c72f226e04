"""Draws the accident and the circumstances of a seed, and plays it."""

import random
import traceback
from dataclasses import dataclass

from harness.hosts.monitor import WEBHOOK_PORT
from harness.waiting import require

from careless import sandbox
from careless.accidents import ACCIDENTS
from careless.circumstances import CIRCUMSTANCES
from careless.installation import PATIENCE, Installation
from careless.operator import GOAL, CarelessOperator
from careless.oracle import Oracle
from careless.writers import Writers
from harness import Receiver

ERROR = "error"


@dataclass(frozen=True)
class Draw:
    accident: type
    circumstances: tuple

    def __str__(self):
        return "+".join(each.name for each in (self.accident, *self.circumstances))

    @property
    def decision(self):
        """What only a person can decide, or None."""
        return next(filter(None, [self.accident.decision, *(each.decisions.get(self.accident.name) for each in self.circumstances)]), None)

    @staticmethod
    def of(seed):
        """`seed` is a number, or a draw as it is printed."""
        if not seed.isdigit():
            accident, *names = seed.split("+")
            accidents, circumstances = ({each.name: each for each in kind} for kind in (ACCIDENTS, CIRCUMSTANCES))
            return Draw(accidents[accident], tuple(sorted((circumstances[name] for name in names), key=CIRCUMSTANCES.index)))
        dice = random.Random(int(seed))
        [accident] = dice.choices(ACCIDENTS, [each.weight for each in ACCIDENTS])
        while True:
            drawn = dice.sample([each for each in CIRCUMSTANCES if each.fits(accident)], dice.choice((2, 3)))
            if not any(other.name in each.excludes for each in drawn for other in drawn):
                return Draw(accident, tuple(sorted(drawn, key=CIRCUMSTANCES.index)))


def prepare(accident, circumstances):
    site, writers = accident.site, accident.writers

    def tell(moment):
        for each in circumstances:
            getattr(each, moment)()

    site.flags |= accident.flags
    if accident.backups:
        site.config["backup"] = {"directory": str(sandbox.BACKUPS), "keep_count": 60}
    tell("before_start")
    site.start()
    tell("after_start")
    site.write_config()
    writers.fill()
    tell("before_backups")
    for left in reversed(range(accident.backups)):
        writers.write(f"{writers.other_prefix}beta")
        site.take_backup(*(["--no-verify"] if left else []))
    if accident.monitor:
        Receiver(lambda _: (204, b""), (site.network.address, WEBHOOK_PORT))
        site.start_monitor()
    if accident.monitor and accident.backups:
        def is_logging():
            writers.write(f"{writers.other_prefix}beta")
            return any(file.is_file() for file in sandbox.BACKUPS.glob("prod/changes/**/*"))
        require(is_logging, PATIENCE, "the change log")
    tell("before_accident")


def play(draw, root, program, etcd):
    """Prints the transcript, and returns the result."""
    def mount_backup_disk(folder):
        for each in draw.circumstances:
            each.mount_backup_disk(folder)

    site = None
    try:
        sandbox.enter(root, program, etcd, mount_backup_disk)
        site = Installation(draw.accident.members)
        writers = Writers(site)
        accident, oracle = draw.accident(site, writers), Oracle(site, writers)
        circumstances = [each(accident, oracle) for each in draw.circumstances]
        prepare(accident, circumstances)
        first_command = accident.happen()
        oracle.begin()
        operator = CarelessOperator(accident, circumstances, oracle)
        operator.work(first_command)
        oracle.end(operator.ended_after, GOAL, operator.is_left_to_a_person)
        result = {"violations": oracle.violations, "ended_after": operator.ended_after, "is_left_to_a_person": operator.is_left_to_a_person}
    except Exception as error:
        traceback.print_exc()
        result = {"violations": [(ERROR, f"the seed could not be played: {error!r}")], "ended_after": None}
    if site and result["violations"]:
        for member in site.members:
            print(f"\n==== end of the log of {member.name}\n{member.log()[-1500:]}")
        print(f"\n==== end of the monitor's log\n{site.monitor_log()[-5000:]}")
    return result

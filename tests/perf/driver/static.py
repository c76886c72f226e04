"""The CPU of the static program, beside that of the package's program."""

from pathlib import Path
from typing import Dict, List

from harness import Missing, etcds, run, tool
from harness.processes import BIN

from .fleet import ALL, CLUSTERS, MEMBERS, await_fleet
from .measuring import Spread, ratios, scratch, window
from .monitor import Monitor, config_file
from .report import Section
from .sims import Sims

GOAL = 1.15
OPERATIONS = 30_000


def benchmark(programs: Dict[str, str], folder: Path, rounds: int) -> Spread:
    cpu: Dict[str, List[float]] = {name: [] for name in programs}
    with etcds.Cluster(etcds.versions()[-1], folder, members=1) as cluster:
        for number in range(rounds):
            for name in sorted(programs, reverse=number % 2 == 1):
                done = run([programs[name], "bench", "mixed", f"--endpoints={cluster.urls}", f"--ops={OPERATIONS}", "--connections=8",
                            "--clients=128", "--warm-up=0s", "--force"])
                if done.code != 0:
                    raise OSError(f"the benchmark of the {name} program: {done.out}{done.err}")
                cpu[name].append(done.cpu)
    return ratios(cpu["static"], cpu["packaged"])


def fleet(programs: Dict[str, str], folder: Path, seconds: float) -> Spread:
    with Sims(folder, CLUSTERS, MEMBERS) as sims:
        flags = ["--config=" + config_file(folder / "fleet.yaml", sims.configured())]
        with (Monitor(flags, folder, read_stdout=False, name="static", program=programs["static"]) as static,
              Monitor(flags, folder, read_stdout=False, name="packaged", program=programs["packaged"]) as packaged):
            await_fleet(static)
            await_fleet(packaged)
            windows = [window([static.pid, packaged.pid], seconds) for _ in range(5)][1:]  # the first one includes the start
    return Spread([each.cpu[0] / each.cpu[1] for each in windows])


def measure(quick: bool) -> Section:
    static = BIN / "etcd-monitor-static"
    if not static.exists():
        raise Missing(f"{static} is not built: run make build-static")
    programs = {"static": str(static), "packaged": tool("etcd-monitor")}
    section = Section(
        "static", "The static program, against the package's",
        f"The programs take turns to run `bench mixed` with {OPERATIONS:,} operations on one etcd member.\n"
        f"Then both watch the same {CLUSTERS} clusters of {MEMBERS} simulated members at the same time, with default settings.", quick=quick)
    with scratch() as top:
        for what, ratio in (("the benchmark", benchmark(programs, Path(top), 2 if quick else 8)),
                            (f"{ALL} members", fleet(programs, Path(top), 2 if quick else 30))):
            section.row(f"CPU for {what} ÷ the package's program", f"≤ {GOAL}", ratio.text(3), ratio.median <= GOAL)
    return section

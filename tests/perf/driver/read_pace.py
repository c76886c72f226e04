"""What `ctl du` at its own pace does to the latency of a loaded cluster, against a fixed rate."""

import json
import shlex
from pathlib import Path
from typing import Dict, List, Optional

from harness import Program, etcds, tool

from .ctl import must, ours
from .emergency import put_all
from .measuring import Spread, ratios, scratch
from .report import Section

KEYS, VALUE_BYTES, RATE = 100_000, 256, 1000
FIXED = "--rate=20000"
# The flags of `du`; None: it does not run.
READERS: Dict[str, Optional[List[str]]] = {"without `du`": None, f"`du {FIXED}`": [FIXED], "`du`": []}
LOADS = {"mixed": "reads and writes", "read": "reads"}
GOAL = 1.1


def p99_ms(cluster: etcds.Cluster, workload: str, seconds: int, flags: Optional[List[str]]) -> float:
    repeated = "exec sleep 1h" if flags is None else f"trap exit TERM; while {shlex.join(ours(cluster, 'du', *flags))} >/dev/null; do :; done"
    with Program(["/bin/sh", "-c", repeated], cluster.folder / "du.log") as reader:
        done = must([tool("etcd-monitor"), "bench", workload, f"--endpoints={cluster.urls}", f"--rate={RATE}", "--key-space=1000", "--warm-up=1s",
                     f"--duration={seconds}s", "--test-cluster", "--force", "--progress=none", "-o", "json"])
        if not reader.alive():
            raise OSError("`du` has failed: " + (cluster.folder / "du.log").read_text()[-300:])
    return float(json.loads(done.out)["latency"]["p99_ms"])


def measure(quick: bool) -> Section:
    version = etcds.versions()[-1]
    rounds, seconds = (1, 5) if quick else (5, 8)
    section = Section(
        "read_pace", "`ctl du` on a loaded cluster",
        f"Three members of etcd {version.name} have {KEYS:,} keys of {VALUE_BYTES} bytes, and serve {RATE:,} operations a second of `bench`, in an open loop. "
        f"`du` is repeated for all {seconds} s of each window, in turn at its own pace and with `{FIXED}`. `diff` reads in the same way.", quick=quick)
    rows = []
    with scratch() as folder, etcds.Cluster(version, Path(folder)) as cluster:
        put_all(cluster, [(f"/app/items/{number:06}", "v" * VALUE_BYTES) for number in range(KEYS)])
        for workload, what in LOADS.items():
            found: Dict[str, List[float]] = {name: [] for name in READERS}
            for number in range(rounds):
                for name in sorted(READERS, reverse=number % 2 == 1):
                    found[name].append(p99_ms(cluster, workload, seconds, READERS[name]))
            _, fixed, paced = found.values()
            ratio = ratios(paced, fixed)
            section.row(f"p99 of {what} ÷ that with `{FIXED}`", f"≤ {GOAL}", ratio.text(2), ratio.median <= GOAL)
            rows.append([what, *(Spread(each).text(3) for each in found.values())])
    section.table("p99, ms", ["load", *READERS], rows)
    return section

#!/usr/bin/python3
"""An operator pastes every command that etcd-monitor prints after an accident. Needs root, for namespaces.

examples:
  run.py bin/etcd-monitor --random 100                  new seeds
  run.py bin/etcd-monitor 17 20-29                      these seeds
  run.py bin/etcd-monitor full-of-keys+key-below-root   one accident with these circumstances

exit codes:
  0  nothing was lost, and README.md lists every dead end that was reached
  1  a loss, another dead end, a crash, or a seed that could not be played
  2  invalid arguments
"""

import os
import sys

# In this folder, operator.py and oracle.py would hide other modules.
sys.path[0] = os.path.dirname(sys.path[0])

import argparse  # noqa: E402
import json  # noqa: E402
import random  # noqa: E402
import re  # noqa: E402
import subprocess  # noqa: E402
import tempfile  # noqa: E402
import time  # noqa: E402
from collections import Counter  # noqa: E402
from concurrent.futures import ThreadPoolExecutor  # noqa: E402
from pathlib import Path  # noqa: E402

from careless.play import ERROR, GOAL, Draw, play  # noqa: E402
from harness import ROOT, etcds  # noqa: E402
from harness.hosts import crashes  # noqa: E402
from harness.hosts.host import SYSTEM_PATH  # noqa: E402

GATE = ("keys-overwritten+clients-keep-writing+another-cluster", "full-of-keys+key-below-root+login",
        "full-of-revisions+compacts-by-revision+configured-by-variables", "cluster-lost+recovered-since+another-directory")
SEED_TIMEOUT = 280
RESULT = "result: "


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("program", type=Path)
    add("seeds", nargs="*", metavar="SEED", help="a number, a range, or ACCIDENT+CIRCUMSTANCE+...")
    add("--gate", action="store_true", help="the fixed seeds of .ci/run")
    add("--random", type=int, default=0, metavar="N", help="N consecutive seeds from a random start")
    add("--list", action="store_true", help="only print what the seeds draw")
    add("--jobs", type=int, default=4, help="seeds at a time (default: 4)")
    add("--etcd", choices=list(etcds.by_minor()), default=max(etcds.by_minor(), default=None), help="default: the newest")
    add("--output", type=Path, default=ROOT / "build/careless", help="folder for the transcripts")
    add("--root", type=Path, help=argparse.SUPPRESS)  # this process is a seed
    options = parser.parse_intermixed_args()
    first = random.randrange(1_000_000)
    seeds = [*(GATE if options.gate else ()), *map(str, range(first, first + options.random))]
    for word in options.seeds:
        ends = re.fullmatch(r"(\d+)-(\d+)", word)
        seeds += map(str, range(int(ends[1]), int(ends[2]) + 1)) if ends else [word]
    try:
        options.draws = {seed: Draw.of(seed) for seed in seeds}
    except KeyError as name:
        parser.error(f"{name} is not in accidents.py or circumstances.py")
    if not seeds:
        parser.error("name a seed, or pass --gate or --random")
    if not options.etcd:
        parser.error("etcd is not installed; run scripts/install-deps.sh")
    if not options.program.is_file():
        parser.error(f"{options.program} does not exist; run make build")
    return options


def is_over_in_time(result, goal=GOAL):
    return result["ended_after"] is not None and result["ended_after"] <= goal


def play_in_namespaces(seed, options):
    """The end of the namespaces ends everything that the seed has started."""
    transcript, began = options.output / f"{seed}.txt", time.monotonic()
    transcript.write_text(f"# {options.draws[seed]}\n")
    with tempfile.TemporaryDirectory() as root, transcript.open("a") as log:
        command = ["timeout", "--signal=KILL", str(SEED_TIMEOUT), "setpriv", "--pdeathsig=KILL", "unshare", "--net", "--mount", "--uts", "--ipc",
                   "--pid", "--mount-proc", "--kill-child", sys.executable, "-B", "-u", __file__, options.program.resolve(), seed,
                   f"--etcd={options.etcd}", f"--root={root}"]
        subprocess.run(["setpriv", "--pdeathsig=TERM", *command], stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                       env={"PATH": SYSTEM_PATH, "ETCDMON_ETCD_DIR": os.environ.get("ETCDMON_ETCD_DIR", "")})
    text = transcript.read_text(errors="replace")
    found = re.search(f"(?m)^{RESULT}(.*)", text)
    result = json.loads(found[1]) if found else {"violations": [(ERROR, "the seed did not finish")], "ended_after": None}
    result["violations"] += [("crash", each) for each in crashes.in_log(text)]
    ending = "not over" if result["ended_after"] is None else f"over after {result['ended_after']}"
    if result.get("is_left_to_a_person") and not is_over_in_time(result):
        ending += ", left to a person"
    lines = [f"{'FAILED' if result['violations'] else 'ok':6} {seed if seed.isdigit() else '':>7} {options.draws[seed]}: {ending} "
             f"({time.monotonic() - began:.0f} s)", *(f"{'':15}{kind}: {text}" for kind, text in dict.fromkeys(map(tuple, result["violations"])))]
    print("\n".join([*lines, *([f"{'':15}transcript: {transcript}"] if result["violations"] else [])]), flush=True)
    return result


def print_summary(draws, results):
    # An accident that ended without the operator says nothing about the product's steps.
    counted = [((draw.accident.name, draw.decision or ""), result)
               for draw, result in zip(draws, results) if not any(each.ends_problem for each in draw.circumstances)]
    print(f"\n{'':28}played  over after 1  after {GOAL}  a person decides")
    for name, decision in sorted({kind for kind, _ in counted}):
        own = [result for kind, result in counted if kind == (name, decision)]
        over = [sum(is_over_in_time(result, goal) for result in own) for goal in (1, GOAL)]
        print(f"{name:28}{len(own):6}{over[0]:14}{over[1]:9}  {decision}".rstrip())
    plain = [result for (_, decision), result in counted if not decision]
    for goal, share in ((1, 80), (GOAL, 95)) if plain else ():
        over = sum(is_over_in_time(result, goal) for result in plain)
        print(f"Without a decision, over after {goal}: {over} of {len(plain)} accidents, {over / len(plain):.0%} (goal: {share}%).")
    kinds = Counter(kind for result in results for kind in {kind for kind, _ in result["violations"]})
    print(f"careless: {len(results)} seeds; " + (", ".join(f"{kind}: {count}" for kind, count in sorted(kinds.items())) or "nothing was lost"))


def main():
    options = parse_arguments()
    if options.list:
        print("\n".join(f"{seed:>7} {draw}" for seed, draw in options.draws.items()))
        return 0
    if options.root:
        [draw] = options.draws.values()
        print(f"\n{RESULT}{json.dumps(play(draw, options.root, options.program, etcds.by_minor()[options.etcd]))}")
        return 0
    options.output.mkdir(parents=True, exist_ok=True)
    with ThreadPoolExecutor(options.jobs) as pool:
        results = list(pool.map(lambda seed: play_in_namespaces(seed, options), options.draws))
    print_summary(options.draws.values(), results)
    return 1 if any(result["violations"] for result in results) else 0


if __name__ == "__main__":
    sys.exit(main())

"""Rules 5 and 7: the advice works, and nothing is lost."""

import re


def works(record, _):
    for typed in record.typed:
        program = " ".join(typed.command.split()[:2])
        if missing := re.search(r"(\S+): command not found|Unit \S+ not found|there is no host .*|Error: etcdserver: authentication failed", typed.output):
            yield typed.at, f"`{program}` cannot be run on {typed.host}: {missing[0]}"
        elif typed.code is None:
            yield typed.at, f"`{program}` does not end on {typed.host}"
        elif typed.code and typed.changes:
            yield typed.at, f"`{program}` fails on {typed.host}: {(typed.output.strip().splitlines() or [typed.code])[-1]}"
    for followed in record.followed:
        if not followed.helped:
            yield followed.at, f'the problem remains after "{followed.text}"'
    if record.voters != len(record.members):
        yield record.ended, f"the cluster has {record.voters} of its {len(record.members)} voters"


def nothing_lost(record, _):
    kept = set(record.keys)
    lost = [request for request in record.requests
            if request.key and not request.error and request.key not in kept
            and not any(first <= request.began + request.setup + request.seconds and request.began <= until for first, until in record.rollbacks)]
    if lost:
        yield lost[0].began, f"{len(lost)} acknowledged writes are lost"
    for kind, made, remaining in (("backup", record.backups_made, record.backups), ("silence", record.silences_made, record.silences)):
        for name in set(made) - set(remaining):
            yield record.ended, f"the {kind} {name} is lost"

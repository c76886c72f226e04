"""Tests of the oracle, and of the list of known failures: each wrong answer must break the rule that forbids it."""

import re
import sys
import unittest
from datetime import datetime, timezone
from fnmatch import fnmatch
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
import known  # noqa: E402
from cells import Cell, all_deployments, all_stories  # noqa: E402
from oracle import RULES, Violation, judge  # noqa: E402
from oracle.record import Comparison, Fault, Followed, Processes, Record, Request, Seen, Typed  # noqa: E402

MEMBERS = ["a", "b", "c"]
DIES, RETURNS, ENDS = 100, 220, 600


def stamp(seconds):
    return datetime.fromtimestamp(seconds, timezone.utc).isoformat()


def status(text="Healthy.", impact="Tolerates the loss of 1 member.", healthy=True, cause=None):
    return {"state": "healthy" if healthy else "degraded", "healthy": healthy, "cause": cause, "headline": {"text": text, "impact": impact}}


def message(at, title, state="firing", subject="b", step="Start b.", severity="warning", rule="MemberUnreachable"):
    alert = {"id": "1", "status": state, "rule": rule, "subject": subject, "summary": title, "detail": "", "next": {"text": step}}
    return Seen(at, {"id": str(at), "dedup_key": "key", "status": state, "severity": severity, "title": title, "alerts": [alert]})


def cause(kind, certainty="likely"):
    return {"kind": kind, "certainty": certainty, "text": f"It is the {kind}."}


def ended_headline(member):
    return {"text": "One member was down.", "impact": f"{member} was down for 2 min.", "since": stamp(DIES), "until": stamp(RETURNS)}


B_IS_DOWN = status("One member is down.", "Applications work. b has been down since {since}.", healthy=False)
DATA_DIFFERS = status("Members have different data.", "", healthy=False)


def right_answers():
    """b is down for two minutes, and the product does everything right."""
    record = Record(members=MEMBERS, began=0, ended=ENDS, voters=3, faults=[Fault("process", ["b"], DIES, RETURNS, None, 115)])
    for second in range(ENDS):
        down = DIES <= second < RETURNS
        record.processes.append(Processes(second, ["b"] * down, 0))
        record.statuses.append(Seen(second, B_IS_DOWN if down else status()))
        record.requests += [Request(second, 0.01, member, f"{member}{second}", *(("refused", False) if down and member == "b" else (None, True)))
                            for member in MEMBERS]
    record.keys = [request.key for request in record.requests if not request.error]
    record.messages = [message(162, "b of prod is down. The cluster still works."),
                       message(232, "Resolved: b of prod is responding again. It was down for 2 min.", "resolved")]
    record.comparisons = [Comparison(180, B_IS_DOWN, B_IS_DOWN, "One member is down", B_IS_DOWN, B_IS_DOWN)]
    record.typed = [Typed(215, "b", "systemctl start etcd", True, 0, ""), Typed(216, "b", "nc -z a 2380", False, 1, "")]
    record.followed = [Followed(220, "Start b.", True)]
    record.incidents = [{"id": "i", "title": "b of prod is down.", "started_at": stamp(162), "ended_at": stamp(230), "unavailable_seconds": None,
                         "headline": ended_headline("b"), "likely_cause": cause("member_down", "certain")}]
    record.report = [{"id": "i", "started_at": stamp(DIES), "resolved_after_seconds": 130}]
    record.backups_made, record.backups, record.silences_made, record.silences = ["one.db"], ["one.db"], ["s"], ["s"]
    return record


def shows(at, *texts, **options):
    return lambda record: record.statuses.__setitem__(at, Seen(at, status(*texts, **options)))


def sends(*arguments, **options):
    def change(record):
        record.messages = sorted([*record.messages, message(*arguments, **options)], key=lambda seen: seen.at)
    return change


def first_message(*arguments, **options):
    return lambda record: record.messages.__setitem__(0, message(*arguments, **options))


def sets(**fields):
    return lambda record: vars(record).update(fields)


def outputs(**fields):
    return lambda record: record.comparisons.__setitem__(0, record.comparisons[0]._replace(**fields))


def all_but_check_say(answer, **check):
    return outputs(before=answer, after=answer, status=answer, top=answer["headline"]["text"], check=status() | check)


def check_finds_b(reach):
    return status() | {"members": [{"name": "b", "reach": reach}]}


def certificates_are_reported(*members):
    def change(record):
        record.faults.append(Fault("certificate", [], 170, RETURNS, None, 120))
        for number, member in enumerate(members):
            sends(175 + 5 * number, f"The TLS certificate of {member} expires within an hour.")(record)
    return change


def b_runs_for_a_moment(record):
    record.processes = [sample._replace(absent=[]) if int(sample.at) == 188 else sample for sample in record.processes]


def very_slow_again(record):
    for at, value in ((360, 0.2), (380, 1.5)):
        sends(at, "Slow.")(record)
        record.messages[-1].body["alerts"][0].update(rule="HighLatency", subject="", value=value, threshold=0.1)
    sends(460, "Resolved.", "resolved")(record)


def quorum_is_lost_beside_silent_b(frozen):
    def change(record):
        record.processes = [sample._replace(absent=[], frozen=sample.absent * frozen) for sample in record.processes]
    return both(change, clients_see(DIES, RETURNS, ["b"], error="timed out"), clients_see(150, 152, ["c"], error="refused"),
                shows(152, "Quorum is lost.", ""))


def late_heartbeats(logged, *sent, member="b", every=1, blamed="b"):
    return both(sets(late_heartbeats={member: [390 - every * n for n in range(logged)]}), sends(500, "Resolved.", "resolved"),
                *(sends(at, "Heartbeats are late.", rule="HeartbeatFailures", subject=blamed) for at in sent))


def b_is_slow_first(record):
    sends(105, "b is slow.")(record)
    record.messages[0].body["alerts"][0]["rule"] = "MemberSlow"


def repair_names_b_first(record):
    sends(105, "Requests fail.")(record)
    sends(110, "A repair is waiting. The free space of b is unknown.")(record)
    record.messages[1].body["alerts"][0]["rule"] = "RepairProposed"


def ends_in_two_steps(record):
    record.messages[-1].body["alerts"].append(record.messages[0].body["alerts"][0] | {"id": "2"})
    sends(260, "Resolved.", "resolved")(record)


def incident(**fields):
    return lambda record: record.incidents[0].update(fields)


def clients_see(first, until, members=MEMBERS, **result):
    def change(record):
        record.requests = [request._replace(**result) if first <= request.began < until and request.member in members else request
                           for request in record.requests]
    return change


def outage_returns(*more):
    """The first outage is reported, and then something else."""
    return both(clients_see(300, 330, error="timed out"), clients_see(345, 400, error="timed out"),
                sends(310, "CRITICAL: no writes.", subject="", severity="critical", rule="QuorumLost"), sends(335, "b is back.", "resolved"),
                sets(statuses=[]), *more)


def c_answers_now_and_then(first, until):
    return both(*(clients_see(second, second + 1, ["c"], error="timed out") for second in range(first, until, 10)))


def injects(kind, first, until):
    return lambda record: record.faults.append(Fault(kind, ["c"], first, until, None, 115))


def observers_say(monitor, check, at=340):
    answers = [status(text, "", healthy=bool(re.search("slow|Healthy", text))) for text in (monitor, check)]
    return both(all_but_check_say(answers[0], **answers[1]), outputs(at=at, until=at + 1))


def both(*changes):
    return lambda record: [change(record) for change in changes]


# The name of a case, its change of the right answers, and a pattern for the violation that must follow.
WRONG = (
    ("healthy with a dead member", shows(180), 'true: the headline says "Healthy"'),
    ("lost quorum with working writes", shows(400, "Quorum is lost.", ""), "true: .* but writes succeeded"),
    ("applications work in an outage", clients_see(DIES, RETURNS, error="timed out"), "true: .* but all writes failed"),
    ("applications work through a broken member", clients_see(DIES, RETURNS, ["b"], connected=True), "true: .* b accepted connections"),
    ("the wrong member is down", first_message(162, "b and c are down."), "true: a notification .* c served"),
    ("a member that worked was down", sends(240, "c of prod is responding again. It was down.", "resolved"), "true: .* c had served"),
    ("a dead member works", first_message(162, "b is up: its peers can reach it."), "true: .* b had no process"),
    ("slow while fast", shows(400, "Reads are slow.", ""), "true: .* were fast"),
    ("a split brain that is none", first_message(162, "b: the cluster has two leaders."), "true: .* one cluster"),
    ("an alert about an innocent member", sends(170, "Metrics are missing.", subject="c"), "true: .* c, which had no trouble"),
    ("a false title of an incident", incident(title="c of prod is down."), "true: the title"),
    ("a false headline of an incident", incident(headline=ended_headline("c")), "true: the headline of an incident"),
    ("a recovery of nothing", shows(50, "One member was down.", "Applications work."), "true: .* had served their clients"),
    ("no notification", sets(messages=[]), "complete: requests to b failed"),
    ("a late notification", first_message(215, "b of prod is down."), "complete: requests to b failed"),
    ("an outage without a page", clients_see(300, 360, error="timed out"), "complete: all writes failed"),
    ("an outage returns after its end was sent", outage_returns(sends(336, "Resolved.", "resolved", subject="", rule="QuorumLost")),
     "complete: all writes failed"),
    ("an outage that outlasts a restore", both(clients_see(300, 360, error="timed out"), sets(restores=[(290, 320)])), "complete: all writes failed"),
    ("slowness without a notification", clients_see(300, 500, seconds=0.3), "complete: .* were slow"),
    ("an invisible fault without a notification", lambda r: r.faults.append(Fault("watcher", ["c"], 300, 500, "watch", 180)), "complete: the fault"),
    ("no end", lambda record: record.messages.pop(), "complete: the end of MemberUnreachable"),
    ("the same news twice", sends(190, "b of prod is down."), "quiet: .* without a new fact"),
    ("the same certificate twice", certificates_are_reported("a", "a"), "quiet: .* without a new fact"),
    ("the same end twice", sends(260, "Resolved.", "resolved"), "quiet: the end .* without a new fact"),
    ("few heartbeats were late", late_heartbeats(3, 400), "quiet: .* although everything works"),
    ("heartbeats were seldom late", late_heartbeats(8, 400, every=11), "quiet: .* although everything works"),
    ("another member's heartbeats were late", late_heartbeats(20, 400, member="c"), "quiet: .* although everything works"),
    ("a silent member runs, and is part of a majority", quorum_is_lost_beside_silent_b(frozen=False), "true: .* writes succeeded"),
    ("late heartbeats of an innocent member", late_heartbeats(20, 400, blamed="c"), "true: .* c, which had no trouble"),
    ("late heartbeats twice", late_heartbeats(20, 400, 410), "quiet: .* without a new fact"),
    ("news after the fact", sends(400, "b restarts."), "quiet: .* although everything works"),
    ("an alert stays open", sets(open_alerts=[{"id": "2", "rule": "CrashLoop"}]), "quiet: CrashLoop is still open"),
    ("the state stays unknown", shows(ENDS - 1, "Status unknown.", "", healthy=None), "quiet: .* the headline is"),
    ("check disagrees", outputs(check=status()), "consistent: .* `check` says"),
    ("the monitor misses a return", outputs(check=check_finds_b("reachable"), at=RETURNS + 8, until=RETURNS + 9), "consistent: .* `check` says"),
    ("check differs without being ahead", outputs(check=check_finds_b("hung"), at=RETURNS + 2, until=RETURNS + 3), "consistent: .* `check` says"),
    ("lost quorum with one dead member", shows(152, "Quorum is lost.", ""), "true: .* but writes succeeded"),
    ("check has another cause", all_but_check_say(status(), cause=cause("disk")), "consistent: `check` has"),
    ("check hides what it has not checked", all_but_check_say(DATA_DIFFERS), "consistent: .* `check` says"),
    ("check misses what needs no history", all_but_check_say(B_IS_DOWN, not_checked=["data", "history", "connections"]), "consistent: .* `check` says"),
    ("check knows nothing although members answer", outputs(check=status("Status unknown.", healthy=None)), "consistent: .* `check` says"),
    *((name, both(*changes), "consistent: .* `check` says") for name, *changes in (
        ("a steady failure is called slow", clients_see(300, 360, ["c"], error="timed out"), observers_say("c is not responding.", "A member is slow.")),
        ("steady slowness is called failing", clients_see(300, 360, ["c"], seconds=0.4), observers_say("A disk is slow.", "c is not responding.")),
        ("an intermittent member is called healthy", c_answers_now_and_then(300, 360), observers_say("c is not responding.", "Healthy.")),
        ("another member is named", c_answers_now_and_then(300, 360), observers_say("c is not responding.", "a and c are not responding.")),
        ("the member has recovered", c_answers_now_and_then(260, 300), observers_say("A member is slow.", "c is not responding.")),
        ("an intermittent member hides a dead one", c_answers_now_and_then(150, 200), observers_say("One member is down.", "A member is slow.", 180)))),
    ("a starved member is called down", both(injects("cpu", 300, 360), shows(350, "c is down.", "")), "true: .* c served"),
    ("a minimum is too long", both(injects("cpu", DIES, RETURNS), clients_see(150, 180, error="timed out"), incident(unavailable_seconds=90)),
     "consistent: .* at most"),
    ("a slow disk is called a lack of CPU during a spike",
     both(injects("disk", 400, 460), lambda record: record.processes.append(Processes(420, [], 0.5)), shows(450, cause=cause("cpu"))),
     "cause: the API blames cpu instead of disk"),
    ("status disagrees", outputs(status=status()), "consistent: .* `status` says"),
    ("top disagrees", outputs(top="Healthy"), "consistent: .* `top`"),
    ("ten times the limit is untrue", both(clients_see(300, 400, seconds=0.2), very_slow_again), "quiet: HighLatency .* without a new fact"),
    ("the report lacks the incident", sets(report=[]), "consistent: the report lacks"),
    ("the report has another end", incident(ended_at=stamp(260)), "consistent: .* different ends"),
    ("an invented outage", incident(unavailable_seconds=30), "consistent: .* no client saw"),
    ("a shortened outage", both(clients_see(DIES, RETURNS, error="timed out"), incident(unavailable_seconds=30)), "consistent: .* clients saw"),
    ("an omitted outage", both(clients_see(150, 180, error="timed out"), incident(unavailable_seconds=0)), "consistent: .* of 0 s, and clients saw"),
    ("a missing program", sets(typed=[Typed(215, "b", "crictl ps; true", False, 0, "bash: crictl: command not found")]), "advice: .* cannot be run"),
    ("a rejected login", sets(typed=[Typed(215, "b", "etcdctl get a", False, 2, "Error: etcdserver: authentication failed")]), "advice: .* cannot be run"),
    ("a command fails", sets(typed=[Typed(215, "b", "systemctl start etcd", True, 5, "Unit not found.")]), "advice: .* fails on b"),
    ("a command hangs", sets(typed=[Typed(215, "b", "ss -t", False, None, "")]), "advice: .* does not end"),
    ("the advice does not help", sets(followed=[Followed(220, "Correct the name.", False)]), "advice: the problem remains"),
    ("a voter is gone", sets(voters=2), "advice: .* 2 of its 3 voters"),
    ("the incident has a wrong cause", incident(likely_cause=cause("network")), "cause: the incident page blames network"),
    ("the incident describes the repaired database", both(
        lambda record: record.faults.append(Fault("database full", [], DIES, RETURNS, None, 115)),
        incident(likely_cause=cause("database") | {"text": "Live keys are filling the database."})), "cause: .*Live keys"),
    ("the API has a wrong cause", shows(50, cause=cause("disk")), "cause: the API blames disk instead of nothing"),
    ("the next step has a wrong cause", first_message(162, "b is down.", step="Repair the network."), "cause: the next step"),
    ("a write is lost", lambda record: record.keys.pop(), "lost: 1 acknowledged"),
    ("a restore loses more than it announced", both(lambda record: record.keys.remove("a5"), sets(rollbacks=[(10, 50)])), "lost: 1 acknowledged"),
    ("a backup is lost", sets(backups=[]), "lost: the backup"),
    ("a silence is lost", sets(silences=[]), "lost: the silence"),
)

ALSO_RIGHT = (
    ("slow for the monitor, failing for check", both(c_answers_now_and_then(300, 360), observers_say("A member is slow.", "c is not responding."))),
    ("check cannot connect to a starved member",
     both(injects("cpu", 300, 360), observers_say("c is not responding.", "New connections to a member are failing."))),
    ("an intermittent member beside a dead one", both(c_answers_now_and_then(150, 200), observers_say("One member is down.", "c is not responding.", 180))),
    ("an intermittent member is slow", both(c_answers_now_and_then(300, 360), shows(350, "Reads are slow.", ""))),
    ("a starved member is failing", both(injects("cpu", 300, 360), shows(350, "c is not responding.", "Requests to c have failed."))),
    ("a duration is a minimum", both(injects("cpu", DIES, RETURNS), clients_see(150, 180, error="timed out"), incident(unavailable_seconds=5))),
    ("the headline is a few seconds behind", shows(DIES + 20)),
    ("a forecast is not an outage", shows(50, "The database is nearly full.", "When it is full, all writes fail.")),
    ("the cause is only possible", incident(likely_cause=cause("network", "possible"))),
    ("an open incident shows a later problem", incident(ended_at=None, headline={**ended_headline("b"), "since": stamp(450), "until": None})),
    ("an outage returns before its end was sent", outage_returns(sends(410, "Resolved.", "resolved", subject="", rule="QuorumLost"))),
    ("the cause is not known", incident(likely_cause=None)),
    ("another certificate expires too", certificates_are_reported("a", "b")),
    ("the severity rises", sends(190, "b of prod is down.", severity="critical")),
    ("slowness reaches ten times the limit", both(clients_see(300, 400, seconds=1.5), very_slow_again)),
    ("check says what it has not checked", all_but_check_say(DATA_DIFFERS, not_checked=["data"])),
    ("requests to a slow member begin to fail", b_is_slow_first),
    ("a write connects before a backup and ends after it",
     both(clients_see(8, 9, setup=2.5), lambda record: record.keys.remove("a8"), sets(rollbacks=[(10, 50)]))),
    ("check connects first", outputs(check=check_finds_b("reachable"), at=RETURNS + 2, until=RETURNS + 3)),
    ("the majority is gone for a moment", both(clients_see(150, 152, ["c"], error="refused"), shows(152, "Quorum is lost.", ""))),
    ("the same beside a removed container",
     both(clients_see(DIES, RETURNS, ["b"], error="no address"), clients_see(150, 152, ["c"], error="refused"), shows(152, "Quorum is lost.", ""))),
    ("the same beside a frozen member", quorum_is_lost_beside_silent_b(frozen=True)),
    ("only etcd's log shows late heartbeats", late_heartbeats(20, 400)),
    ("the same of a member without a fault", late_heartbeats(20, 400, member="c", blamed="c")),
    ("slow requests are sent after late heartbeats",
     both(clients_see(340, 450, seconds=0.5), late_heartbeats(20, 400), sends(420, "Slow.", rule="HighLatency"))),
    ("writes wait for an election", both(clients_see(150, 151, seconds=2.5), incident(unavailable_seconds=3))),
    ("a fault ends during a comparison", outputs(check=status(), at=RETURNS - 5, until=RETURNS + 5)),
    ("the API changes and changes back during a comparison",
     both(outputs(top="b is not responding", until=190), lambda record: record.statuses.insert(185, Seen(185, status("b is not responding.", "", False))))),
    ("a member starts during a comparison", both(outputs(check=status(), at=180, until=190), b_runs_for_a_moment)),
    ("only the monitor knows that a member flaps",
     all_but_check_say(B_IS_DOWN | {"verdicts": [{"check": "MemberFlapping", "severity": "warning"}]}, not_checked=["history"])),
    ("two faults begin together", both(lambda record: record.faults.append(Fault("disk", ["b"], DIES + 2, RETURNS, None, 115)),
                                       sends(190, "The disk of b is slow."))),
    ("a repair names a member before its fault is reported", repair_names_b_first),
    ("the last alert of an incident ends later", ends_in_two_steps),
    ("a notification is delivered twice", lambda record: record.messages.insert(1, Seen(170, record.messages[0].body))),
    ("a restart delays the notification", both(first_message(215, "b of prod is down."), sets(restarts=[150]))),
    ("a restore loses what it announced", both(lambda record: record.keys.remove("a20"), sets(rollbacks=[(10, 50)]))),
)


class Oracle(unittest.TestCase):
    @staticmethod
    def violations_after(change):
        record = right_answers()
        change(record)
        return [str(violation) for violation in judge(record)]

    def test_right_answers_pass(self):
        for name, change in (("unchanged", sets()), *ALSO_RIGHT):
            with self.subTest(name):
                self.assertEqual(self.violations_after(change), [])

    def test_wrong_answers_fail(self):
        for name, change, expected in WRONG:
            with self.subTest(name):
                self.assertRegex("\n".join(self.violations_after(change)), f"(?m)^{expected}")

    def test_every_rule_has_a_wrong_answer(self):
        self.assertEqual({expected.partition(":")[0] for _, _, expected in WRONG}, set(RULES))

    def test_a_cell_that_was_not_played_fails(self):
        self.assertEqual(self.violations_after(sets(error="Traceback\nHarnessError: no leader\n")), ["harness: HarnessError: no leader"])


class KnownFailures(unittest.TestCase):
    def test_only_listed_violations_of_listed_cells_are_expected(self):
        listed = [known.KnownFailure("the reason", "^quiet: CrashLoop", cells=["*/crash-loop"], sometimes=["plain/member-flaps"],
                                     overlapping=["*/link-cut"])]
        same, other = Violation(0, "quiet", "CrashLoop is open"), Violation(0, "lost", "a write")
        for name, options, violations, expected in (
                ("plain/crash-loop", {}, [same], []),
                ("plain/crash-loop", {}, [same, other], ["lost: a write"]),
                ("plain/crash-loop", {}, [], ["listed, but no longer fails: the reason"]),
                ("plain/member-flaps", {}, [same], []),
                ("plain/member-flaps", {}, [], []),
                ("plain/quiet", {}, [same], [str(same)]),
                ("plain/quiet", {"seed": 6}, [same, other], ["lost: a write"]),  # during member-flaps
                ("plain/quiet", {"seed": 1}, [same], [str(same)]),
                ("plain/link-cut", {}, [same], [str(same)]),
                ("plain/link-cut", {"seed": 1}, [same], []),
                ("plain/quiet", {"pair": True}, [same], [str(same)]),
                ("plain/crash-loop", {"pair": True}, [], [])):
            with self.subTest(name, options=options, violations=violations):
                self.assertEqual(known.surprises(Cell(name, "3.5", Path(), **options), violations, listed), expected)

    def test_the_list_names_cells_and_rules_that_exist(self):
        names = [f"{deployment}/{story}" for deployment in all_deployments() for story in all_stories()]
        for failure in known.load():
            with self.subTest(failure.reason):
                self.assertIn(re.match(r"\^(\w+): ", failure.violation)[1], RULES)
                self.assertTrue(failure.cells or failure.sometimes or failure.overlapping)
                for pattern in (*failure.cells, *failure.sometimes, *failure.overlapping):
                    self.assertTrue(any(fnmatch(name, pattern) for name in names), pattern)


if __name__ == "__main__":
    unittest.main()

"""Tests of the score: its sequences, and its classifier with right and wrong answers."""

import sys
import unittest
from collections import Counter
from datetime import UTC, datetime
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
import score  # noqa: E402
from oracle.record import Fault, Look, Record, Request, Seen  # noqa: E402
from scoring import answers, replayed, sequence, statements  # noqa: E402
from scoring.answers import EXPLAIN, INCIDENT, MESSAGES, NOT_KNOWN, RIGHT, STATUS, WRONG, Said  # noqa: E402
from scoring.faults import FAULTS, HEALTHY, TRAFFIC  # noqa: E402


def fault(text, began=1000, ended=1100):
    kind, *members = text.split()
    return Fault(kind, members, began, ended, None, 0)


def time_of(seconds):
    return seconds and datetime.fromtimestamp(seconds, UTC).isoformat()


def headline(text, since=None):
    return {"text": text, "impact": "", "since": time_of(since)}


def incident(title, began, cause=None, alerts=()):
    return {"id": title, "title": title, "headline": headline(""), "began_at": time_of(began), "ended_at": None,
            "likely_cause": cause and {"text": cause}, "alerts": [{"id": each} for each in alerts]}


def look(at=1099, status="Healthy.", since=None, explain="The cause is not known.", problems=(), incidents=(), alerts=()):
    explanation = {"summary": explain, "problems": [{"text": text, "cause": None} for text in problems], "findings": []}
    return Look(at, 1000, at > 1100, {"headline": headline(status, since), "cause": None}, "", explanation, "",
                [{"id": each, "state": "firing", "pending_since": time_of(1001)} for each in alerts], list(incidents))


def message(at, title, summary="", began=1001, status="firing"):
    return Seen(at, {"title": title, "alerts": [{"status": status, "summary": summary, "detail": "", "next": None, "starts_at": time_of(began)}]})


class Statements(unittest.TestCase):
    def test_a_text_is_right_only_with_the_kind_and_all_members(self):
        for truth, text, expected in (
                ("dead-process etcd1", "etcd on etcd1 has stopped, and only its log can show why.", RIGHT),
                ("dead-process etcd1", "Warning: etcd1 of prod is down.", RIGHT),
                ("dead-process etcd1", "Warning: etcd2 of prod is down.", WRONG),
                ("dead-process etcd1", "etcd1 and etcd2 are down.", WRONG),
                ("dead-process etcd1", "The host of etcd1 is down.", WRONG),
                ("dead-process etcd1", "etcd1 is down. Quorum is lost.", WRONG),
                ("dead-process etcd1", "One member is down.", NOT_KNOWN),
                ("dead-process etcd1", "If the host of etcd1 is down, start it.", NOT_KNOWN),
                ("lost-host etcd1", "etcd on etcd1 has stopped.", WRONG),
                ("lost-host etcd1", "Either the host of etcd1 is down, or the network of etcd1 is down.", NOT_KNOWN),
                ("frozen-member etcd1", "Either the host of etcd1 is down, or the network of etcd1 is down.", WRONG),
                ("frozen-member etcd1", "etcd1 is not responding.", NOT_KNOWN),
                ("frozen-member etcd1", "Possible cause: the disk of etcd1 has stalled.", WRONG),
                ("member-cut-off etcd1", "Network fault in prod: etcd1 is cut off from etcd3 and etcd2.", RIGHT),
                ("member-cut-off etcd1", "Network fault in prod: etcd3 and etcd1 cannot reach each other.", WRONG),
                ("member-cut-off etcd1", "One member is down.", WRONG),
                ("cut-link etcd3 etcd1", "Network fault in prod: etcd3 and etcd1 cannot reach each other.", RIGHT),
                ("two-slow-disks etcd2 etcd3", "The disks of etcd2 and etcd3 are slow.", RIGHT),
                ("two-slow-disks etcd2 etcd3", "The disk of etcd2 is slow.", NOT_KNOWN),
                ("two-slow-disks etcd2 etcd3", "One member keeps dropping out. The disks of etcd2 and etcd3 are slow.", WRONG),
                ("starved-follower etcd2", "Reads are slow. The cause is not known.", NOT_KNOWN),
                ("starved-follower etcd2", "Reads are slow. The disk of etcd2 is slow.", WRONG),
                ("lossy-monitor-link", "etcd2 of prod is slow: median read latency is 0.7 s.", WRONG),
                ("lossy-monitor-link", "The network between this monitor and etcd2 is slow.", RIGHT),
                ("deletion", "900 of 1,000 keys were deleted from prod.", RIGHT),
                ("deletion", "The leader is changing frequently.", WRONG),
                ("rolling-restart etcd1 etcd2 etcd3", "One member keeps restarting.", WRONG),
                ("rolling-restart etcd1 etcd2 etcd3", "etcd2 was restarted.", NOT_KNOWN),
                ("large-reads etcd1", "The cause is not known. Meanwhile, outgoing data on etcd1 rose from 1 kB to 6 MB per second.", RIGHT),
                ("large-reads etcd1", "Clients are reading large ranges from etcd1.", WRONG),
                ("write-storm", "Meanwhile, data sent to clients rose from 1 kB to 6 MB a second.", WRONG)):
            with self.subTest(truth=truth, text=text):
                self.assertEqual(answers.classify(fault(truth), [(Said(text), [fault(truth)])])[0], expected)

    def test_unknown_sentences_are_listed(self):
        answer = answers.Answer(None, STATUS, False, RIGHT, "", [Said("etcd1 is down. Its 2 fans are broken.")])
        self.assertEqual(answers.unclassified([answer]), ["Its N fans are broken."])

    def test_the_table_knows_exactly_the_faults_that_are_staged(self):
        self.assertEqual(set().union(*(each.names for each in statements.STATEMENTS)), set(FAULTS) - {HEALTHY})
        self.assertEqual(statements.HARMLESS, set(TRAFFIC))
        self.assertLessEqual(set().union(*(each.also_true for each in statements.STATEMENTS)), {*FAULTS, *TRAFFIC})


class Views(unittest.TestCase):
    def result(self, view, truth, *looks, others=(), **more):
        """Of the last look, in a record whose earlier fault was a slow disk. None: that is no answer."""
        faults = [fault("slow-disk etcd3", 860, 980), fault(truth), *others]
        record = Record(ended=2000, faults=faults, looks=list(looks) or [look()], **more)
        return next((answer.result for answer in answers.answers_in(record) if (answer.view, answer.is_later) == (view, record.looks[-1].is_later)), None)

    def test_an_ended_problem_must_not_lead(self):
        for view, truth, seen, expected in (
                (STATUS, "dead-process etcd1", look(status="Reads were slow."), WRONG),
                (STATUS, "dead-process etcd1", look(status="etcd1 was down."), WRONG),
                (STATUS, "rolling-restart etcd1", look(status="Reads were slow.", since=870), WRONG),
                (STATUS, "rolling-restart etcd1", look(status="etcd1 was restarted.", since=1050), RIGHT),
                (EXPLAIN, "slow-disk etcd3", look(explain="Cause (ended 2 min earlier): the disk of etcd3 is slow."), WRONG),
                (EXPLAIN, "slow-disk etcd3", look(explain="Cause: the disk of etcd3 is slow."), RIGHT)):
            with self.subTest(truth=truth, seen=seen):
                self.assertEqual(self.result(view, truth, seen), expected)

    def test_each_problem_in_explain_must_be_present(self):
        for problems, expected in ((["etcd1 is down."], RIGHT), (["etcd1 is down.", "The disk of etcd3 is slow."], WRONG)):
            self.assertEqual(self.result(EXPLAIN, "dead-process etcd1", look(problems=problems)), expected)

    def test_an_all_clear_is_wrong_if_clients_suffer(self):
        for error, expected in ((None, NOT_KNOWN), ("authentication failed", WRONG)):
            self.assertEqual(self.result(STATUS, "changed-password", requests=[Request(1090, 0.01, "etcd1", "key", error, True)]), expected)

    def test_a_view_may_be_about_an_overlapping_fault(self):
        seen = look(status="etcd1 is down.")
        self.assertEqual(self.result(STATUS, "deletion", seen, others=[fault("dead-process etcd1", 990, 1120)]), NOT_KNOWN)
        self.assertEqual(self.result(STATUS, "deletion", seen), WRONG)

    def test_harmless_traffic_may_be_observed_but_not_blamed(self) -> None:
        for text, expected in (("Reads are slow. Meanwhile, data sent to clients rose from 1 kB to 2 MB a second.", NOT_KNOWN),
                               ("Reads are slow. Clients are reading large ranges from etcd1.", WRONG)):
            self.assertEqual(self.result(EXPLAIN, "slow-disk etcd1", look(explain=text), others=[fault("harmless-lists", 985)]), expected)

    def test_a_healthy_minute_has_no_problem(self) -> None:
        for problems, expected in (([], RIGHT), (["Its fans are broken."], WRONG)):
            self.assertEqual(self.result(EXPLAIN, HEALTHY, look(), look(1699, problems=problems)), expected)

    def test_messages(self):
        down, disk = "etcd1 of prod is down.", "The disk of etcd3 is slow."
        for sent, expected in (([], NOT_KNOWN),
                               ([message(1060, down, down)], RIGHT),
                               ([message(1060, "Resolved: etcd3 of prod is fast again.", down)], WRONG),
                               ([message(1060, "Resolved: etcd3 of prod is fast again.", status="resolved"), message(1061, down, down)], RIGHT),
                               ([message(1005, disk, disk, began=870)], NOT_KNOWN),
                               ([message(1050, disk, disk, began=870), message(1060, down, down)], WRONG)):
            with self.subTest(sent):
                self.assertEqual(self.result(MESSAGES, "dead-process etcd1", messages=sent), expected)

    def test_incidents(self):
        old = incident("The disk of etcd3 is slow.", 870, alerts=["down"])
        for looks, expected in (([look(incidents=[old])], NOT_KNOWN),
                                ([look(incidents=[old], alerts=["down"])], WRONG),
                                ([look(incidents=[incident("etcd1 is down.", 1001)])], RIGHT),
                                ([look(), look(1699, incidents=[incident("etcd1 is down.", 1001, cause="The disk of etcd2 is slow.")])], WRONG)):
            with self.subTest(looks):
                self.assertEqual(self.result(INCIDENT, "dead-process etcd1", *looks), expected)

    def test_a_later_status_cannot_be_right(self):
        for status, expected in (("Healthy.", None), ("etcd1 was down.", None), ("The leader is changing frequently.", WRONG)):
            self.assertEqual(self.result(STATUS, "dead-process etcd1", look(), look(1699, status=status)), expected)

    def test_a_timeline(self):
        timeline = """ 10.0 STORY    fault begins: slow-disk etcd1
 20.0 headline warning: {0}
 30.0 record   since [20.0], likely: {1}
 40.0 incident i1 since [20.0], newest alert [40.0]: Reads are slow. | {1}
 50.0 message  Reads are slow.
 50.0 sent     since [20.0]: {1}
130.0 STORY    fault is read: slow-disk
131.0 STORY    fault ends: slow-disk etcd1
"""
        for said, expected in ((("Reads are slow.", "The disk of etcd1 is slow."), [NOT_KNOWN] + 4 * [RIGHT]),
                               (("Reads were slow.", "The disk of etcd2 is slow."), 5 * [WRONG])):
            self.assertEqual([answer.result for answer in replayed.answers_in(timeline.format(*said))], expected)
        good_news = timeline.replace("message  ", "message  Resolved: ").format("Reads are slow.", "The disk of etcd1 is slow.")
        self.assertEqual([answer.view for answer in replayed.answers_in(good_news) if answer.result == WRONG], [MESSAGES])


class Run(unittest.TestCase):
    def test_a_seed_has_every_kind_and_is_repeatable(self):
        for seed in range(100):
            parts = sequence.draw(seed, 22, 4)
            self.assertEqual(parts, sequence.draw(seed, 22, 4))
            kinds = Counter(step.kind for steps in parts for step in steps)
            self.assertEqual((set(kinds), kinds.total()), (set(FAULTS), 22 + 4))
            self.assertEqual({step.traffic for steps in parts for step in steps}, {"", *TRAFFIC})
            self.assertFalse(any(one.kind == HEALTHY and other.joins for steps in parts for one, other in zip(steps, steps[1:])))
            self.assertTrue(any(step.joins for steps in parts for step in steps), f"seed {seed} has no overlap")

    def test_the_goal(self):
        for counts, expected in (((7, 3, 0), True), ((6, 4, 0), False), ((99, 0, 3), True), ((99, 0, 4), False), ((0, 0, 0), False)):
            given = [answers.Answer(fault("slow-disk"), STATUS, False, result, "", []) for result, count in zip(answers.RESULTS, counts) for _ in range(count)]
            given += [answers.Answer(fault("large-reads"), STATUS, False, NOT_KNOWN, "", [])] * 9
            self.assertEqual(score.meets_goal(given), expected, counts)


if __name__ == "__main__":
    unittest.main()

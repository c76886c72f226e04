"""Tests of how the operator reads an output, and of the oracle's rules. They need no server."""

import os
import sys

# In this folder, operator.py and oracle.py would hide other modules.
sys.path[0] = os.path.dirname(sys.path[0])

import unittest  # noqa: E402

from careless.accidents import ACCIDENTS  # noqa: E402
from careless.circumstances import CIRCUMSTANCES  # noqa: E402
from careless.oracle import Judge, State  # noqa: E402
from careless.play import Draw  # noqa: E402
from careless.reading import Step, needs_a_person, steps_in  # noqa: E402


class Reading(unittest.TestCase):
    def test_steps(self):
        for output, expected in [
            ("Run:\n  etcd-monitor a &&\n  etcd-monitor b\n  etcd-monitor c", [Step("etcd-monitor a &&\netcd-monitor b"), Step("etcd-monitor c")]),
            ("Run on h1 and h2:\n  systemctl start etcd", [Step("systemctl start etcd", hosts=("h1", "h2"))]),
            ("1. On h2: Start it.\n     systemctl start etcd", [Step("systemctl start etcd", hosts=("h2",))]),
            ("2. On h1: Change its settings.\n     --a-b=c    (now: d)", [Step(settings=(("a-b", "c"),), hosts=("h1",))]),
            ("2. On h1: Change its settings.\n     ETCD_A_B=c    (now: d)", [Step(settings=(("a-b", "c"),), hosts=("h1",))]),
            ("To run it:\n  /var/x/restore.sh", [Step("/var/x/restore.sh")]),
            ("For more: etcd-monitor status", [Step("etcd-monitor status")]),
            ("Next: delete unneeded keys under /, or raise `--quota-backend-bytes` on every member.", [Step(delete_under="/")]),
            ('Delete the keys under "a b".', [Step(delete_under="a b")]),
            ("To prevent it, set `--a=1h` and `--b=c` on every member.", [Step(settings=(("a", "1h"), ("b", "c")))]),
            ("Undo: restore/rollback.sh brings the old data back.", []),
            ("Do not delete keys under /app/.", []),
            ("Run:\n  etcd-monitor backup restore-plan FILE --scripts=x", []),
            ("etcd-monitor ctl: no such key\n  etcd-monitor is a program.", []),
        ]:
            with self.subTest(output):
                self.assertEqual(steps_in(output, ("h1", "h2")), expected)

    def test_an_undo_is_known_by_its_introduction(self):
        steps = steps_in("Finish it with: etcd-monitor a\nDone. This command undoes it:\n  etcd-monitor b\nTo undo it: etcd-monitor c")
        self.assertEqual([step.is_undo for step in steps], [False, True, True])

    def test_decisions(self):
        self.assertTrue(needs_a_person("Specify the one to restore:"))
        self.assertTrue(needs_a_person("Find a backup, and replace FILE in this command."))
        self.assertFalse(needs_a_person("No deletions were found. Compacting would free little space. Do not replace etcd1."))


def serving(*keys, **more):
    return State({key: (f"value of {key}", 1) for key in keys}, {f"value of {key}" for key in keys}, **more)


class Rules(unittest.TestCase):
    RECORD = {key: f"value of {key}" for key in ("/app/a", "/app/ab", "/version")}
    ALL = serving(*RECORD)
    WITHOUT_A = serving("/app/ab", "/version")
    LATER = "All changes after revision 7 will be lost."

    def setUp(self):
        self.judge = Judge("/app/")

    def losses(self, step, output, before, after):
        return self.judge.losses(step, output, before, after, self.RECORD)

    def test_what_counts_as_named(self):
        for step, output, is_loss in [
            (Step("x"), "Done.", True),
            (Step("x"), 'delete "/app/a"', False),
            (Step("x"), 'delete "/app/ab" under /app/', True),
            (Step("x", offer='It deletes "/app/a".'), "", False),
            (Step("x", offer=self.LATER), "", False),
            (Step("x", is_undo=True), 'delete "/app/a"', True),
            (Step("x", is_undo=True, offer=self.LATER), "", True),
            (Step("x", is_undo=True), "Writes since the restore are discarded.", False),
            (Step(delete_under="/app/"), "", False),
            (Step(delete_under="/"), "", True),
        ]:
            with self.subTest(step=repr(step), output=output):
                self.assertEqual(bool(self.losses(step, output, self.ALL, self.WITHOUT_A)), is_loss)

    def test_an_undo_may_take_what_a_command_has_put_back(self):
        self.losses(Step("x"), "", self.WITHOUT_A, self.ALL)
        self.assertEqual(self.losses(Step("y", is_undo=True), "", self.ALL, self.WITHOUT_A), [])

    def test_a_plan_from_before_a_recovery_names_nothing(self):
        self.judge.outdated_offers.add(self.LATER)
        self.assertTrue(self.losses(Step("x", offer=self.LATER), self.LATER, self.ALL, self.WITHOUT_A))

    def test_the_last_copy_may_go_only_after_the_loss_is_accepted(self):
        with_copy, without = State({}, {"value of /app/a"}), State({})
        self.losses(Step("ack"), "Acknowledged. To accept the loss instead: x", with_copy, with_copy)
        self.assertTrue(self.losses(Step("start"), "", with_copy, without))
        self.losses(Step("x", introduction="To accept the loss instead:"), "", with_copy, with_copy)
        self.assertEqual(self.losses(Step("start"), "", with_copy, without), [])

    def test_backups(self):
        for output, free_before, free_after, is_loss in [("deleted a.db, b.db", 1 << 40, 1 << 41, True), ("deleted a.db", 10, 20, True),
                                                         ("deleted a.db, b.db", 10, 12, True), ("deleted a.db, b.db", 10, 20, False)]:
            with self.subTest(output=output, free=free_after):
                before, after = State(backups={"a.db": 5, "b.db": 5}, free_bytes=free_before), State(free_bytes=free_after)
                self.assertEqual(bool(self.losses(Step("x"), output, before, after)), is_loss)

    def test_members_and_other_clusters(self):
        two, one = State(members={"m1", "m2"}), State(members={"m1"})
        self.assertTrue(self.losses(Step("x"), "Restored m1.", two, one))
        self.assertFalse(self.losses(Step("x"), "Removes m2.", two, one))
        self.assertTrue(self.losses(Step("x"), "staging", State(others={"staging": 1}), State(others={"staging": 2})))


class Draws(unittest.TestCase):
    def test_seeds_reach_everything_and_can_be_typed_by_name(self):
        draws = [Draw.of(str(seed)) for seed in range(500)]
        self.assertEqual({draw.accident for draw in draws}, set(ACCIDENTS))
        self.assertEqual({each for draw in draws for each in draw.circumstances}, set(CIRCUMSTANCES))
        self.assertEqual({len(draw.circumstances) for draw in draws}, {2, 3})
        self.assertEqual([Draw.of(str(draw)) for draw in draws], draws)

    def test_decisions(self):
        for draw, has_decision in [("member-lost-disk+login", False), ("member-lost-disk+learner", True), ("member-stopped+learner", False),
                                   ("full-of-keys+login", True), ("cluster-lost+restored-before", True), ("keys-deleted+restored-before", False)]:
            with self.subTest(draw):
                self.assertEqual(Draw.of(draw).decision is not None, has_decision)

    def test_only_commands_that_change_something_count(self):
        ctl = "etcd-monitor ctl --config=/c"
        for command, changes in [("etcd-monitor check --hosts", 0), ("etcd-monitor check --hosts --fix", 1), (f"{ctl} deletions /a/", 0),
                                 (f"{ctl} compaction 5 &&\n{ctl} defrag &&\n{ctl} alarm disarm", 3),
                                 ("systemctl daemon-reload; systemctl restart etcd", 1), ("restore/restore.sh", 1)]:
            with self.subTest(command):
                self.assertEqual(Step(command).changes, changes)


if __name__ == "__main__":
    unittest.main()

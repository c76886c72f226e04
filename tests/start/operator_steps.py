"""An operator who runs `check --hosts` and does what it prints."""

import gzip
import json
import os
import re
import time
from pathlib import Path

RECORDINGS = Path(__file__).resolve().parents[1] / "data/start-facts"
RESTORE_A_COPY = "pass it as FILE to `([^`]+)`"


class Operator:
    """A subclass says how commands run and how settings are changed."""

    flags = ""
    name = ""  # of the case
    has_recording = True  # a recording lacks what the backups and the monitor know

    def type(self, command, host=None):
        """Runs a command on a member's host, or on the operator's machine. It must succeed."""
        raise NotImplementedError

    def change_settings(self, step):
        raise NotImplementedError

    def diagnose(self):
        return json.loads(self.type(f"etcd-monitor check --hosts {self.flags} -o json || [ $? -le 2 ]"))

    def record(self, cause):
        """Saves the facts for startup_test, if ETCDMON_UPDATE_START_FACTS is set."""
        if self.has_recording and os.environ.get("ETCDMON_UPDATE_START_FACTS"):
            facts = self.type(f"ETCDMON_RECORD_FACTS=facts.json etcd-monitor check --hosts {self.flags} >/dev/null || true; cat facts.json")
            assert "no answer within" not in facts, "a host was too slow for the recording"
            (RECORDINGS / f"{self.name}.{cause}.json.gz").write_bytes(gzip.compress(facts.encode(), mtime=0))

    def wait_for_cause(self, cause, members=None, seconds=90):
        """etcd needs some seconds to log a cause. Until then the answer may be incomplete, but not another cause."""
        deadline = time.monotonic() + seconds
        while True:
            findings = self.diagnose()["findings"]
            found = [each for each in findings if each["cause"] == cause]
            others = {each["cause"] for each in findings} - {cause, "unknown", "still-starting"}
            is_complete = found and len(found) == len(findings) and members in (None, sorted(name for each in found for name in each["members"]))
            if is_complete or others or time.monotonic() > deadline:
                print(self.type(f"etcd-monitor check --hosts {self.flags} || true"), flush=True)
                assert is_complete, f"expected {cause} of {members}, but got {json.dumps(findings, indent=1)}"
                self.record(cause)
                return findings
            time.sleep(1)

    def fix(self, flags="--yes"):
        return self.type(f"etcd-monitor check --hosts --fix {self.flags} {flags} 2>&1 && echo exit 0 || echo exit $?")

    def follow(self, findings, sentences=None):
        """Runs `--fix`, unless ETCDMON_FIX_BY_HAND is set. What that leaves to a person is done step by step."""
        if not os.environ.get("ETCDMON_FIX_BY_HAND"):
            print(output := self.fix(), flush=True)
            if "Nothing was changed." not in output:
                # Another cause may show afterwards, which the case then expects.
                assert not sentences and re.search("(?m)^(Done|The steps have run)", output), "--fix has stopped"
                return
            assert "needs a person" in output or "a loss of data" in output, "--fix has refused steps that need no person"
        self.follow_by_hand(findings, sentences)

    def follow_by_hand(self, findings, sentences=None):
        """`sentences` has a function for each step without a command, by a pattern of its text. The function gets the step and the groups."""
        unused = set(sentences or ())
        for step in (step for finding in findings for step in finding["steps"]):
            if step["settings"]:
                self.change_settings(step)
            elif step["command"]:
                # The operator answers the questions with yes.
                command = re.sub(r"(etcd-monitor member \w+|restore/restore\.sh)", r"\1 --yes", step["command"])
                print(f"$ {command}\n{self.type(command, step['host'])}", flush=True)
            else:
                pattern = next((each for each in sentences or () if re.search(each, step["text"])), None)
                assert pattern, f"the case does not know how to do this: {step['text']}"
                sentences[pattern](step, *re.search(pattern, step["text"]).groups())
                unused.discard(pattern)
        assert not unused, f"no step says {unused}"

    def restore_newest_copy(self, step: dict, plan: str) -> None:
        """For the pattern RESTORE_A_COPY: the operator compares the copies that earlier steps have made."""
        def revision(file: str) -> int:
            return json.loads(self.type(f"etcd-monitor ctl snapshot status -w json {file}"))["revision"]
        newest = max(self.type("ls ./m[0-9]-*.db").split(), key=revision)
        print(self.type(plan.replace("FILE", newest)), self.type("restore/restore.sh --yes 2>&1"), sep="\n", flush=True)

    def restore_without_lost_hosts(self, lost, copy_database=None):
        """The check can only mention this restore, so the operator confirms its condition."""
        print(self.type(f"etcd-monitor check --hosts {self.flags} || true"), flush=True)
        report = self.diagnose()
        ask, mention = report["open_questions"][0]["steps"]
        assert lost in ask["text"] and mention["text"].startswith(f"Only if {lost} are lost for good") and not mention["command"], report
        assert not any("restore" in (step["command"] or "") for finding in report["findings"] for step in finding["steps"]), report
        if copy_database:
            copy_database(re.search(r"copy its file (\S+) to a new FILE", mention["text"])[1])
        plan = re.search(r"`([^`]*restore-plan[^`]*)`", mention["text"])[1].replace("FILE", "./member.db")
        print(self.type(plan), output := self.type("restore/restore.sh --yes 2>&1"), sep="\n", flush=True)
        assert "restoring snapshot" not in output, "etcdutl's log is shown"


def change_variables(text, settings):
    """Edits an environment file. A flag is in DAEMON_ARGS."""
    for setting in settings:
        name = setting["line"].partition("=")[0]
        if name.startswith("--"):
            assert setting["value"] is None and name in text, setting
            text = re.sub(rf"{name}(=[^ \"\n]*)?", "", text)
        else:
            text = re.sub(rf"(?m)^{name}=.*\n", "", text) + (setting["line"] + "\n" if setting["value"] else "")
    return text


def change_arguments(arguments, settings):
    for setting in settings:
        assert setting["line"].startswith("--"), setting
        arguments[:] = [word for word in arguments if word.partition("=")[0] != "--" + setting["name"]] + [setting["line"]] * bool(setting["value"])

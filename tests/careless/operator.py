"""The careless operator: pastes every printed command with `--yes`, obeys instructions, and finally pastes the printed undo."""

import re
import shlex
import time

from harness.hosts import crashes
from harness.hosts.clients import Failed, prefix_range
from harness.hosts.terminal import type_in_terminal
from harness.waiting import poll

from careless.installation import HOME, PATIENCE
from careless.reading import Step, asks_for_a_choice, needs_a_person, steps_in

GOAL = 3         # commands that change something until the problem must have ended
MOST_PASTES = 12
MOST_LOOKS = 4
# Adds --yes wherever a command's help lists it, also within `a && b`.
WITH_YES = """etcd-monitor() {
  local before=()
  while [ $# -gt 0 ] && [ "$1" != -- ]; do before+=("$1"); shift; done
  case " ${before[*]} " in *" --yes "*) ;; *)
    ! command etcd-monitor "${before[@]}" --help </dev/null 2>&1 | grep -qE -e '^ +(-y, )?--yes' || before+=(--yes) ;;
  esac
  command etcd-monitor "${before[@]}" "$@"
}
"""


class CarelessOperator:
    def __init__(self, accident, circumstances, oracle):
        self._accident, self._site, self._circumstances, self._oracle = accident, accident.site, circumstances, oracle
        self._hosts = [name for host in self._site.network.hosts for name in (host.name, host.address)]
        self._waiting, self._asides, self._undos, self._done = [], [], [], set()
        self.pasted = 0
        self.changes = 0         # commands that change something, or try to
        self.ended_after = None  # such commands
        self._looks, self._last_output = 0, ""

    @property
    def is_left_to_a_person(self):
        return needs_a_person(self._last_output)

    def note(self, text):
        print(f"\n# {text}", flush=True)

    def work(self, first_command):
        self._read(self._look(first_command))
        for each in self._circumstances:
            each.after_first_output(self)
        self._check_end()
        has_looked = False
        while self.pasted < MOST_PASTES:
            if self._waiting:
                self._paste(self._waiting.pop(0))
                has_looked = False
            elif self.ended_after is None and not has_looked and self._looks < MOST_LOOKS:
                self.look_again()
                has_looked = True
            elif self._asides:
                self._paste(self._asides.pop(0))
            else:
                break
            self._check_end()
        for undo in list(self._undos):
            self._paste(undo)

    def look_again(self):
        self._read(self._look(self._accident.look()))

    def type(self, command):
        """A command of the operator's own, who answers its question with yes."""
        return self.run(Step(command), self._site.directory, with_yes=False)

    def run(self, step, directory=HOME, with_yes=True):
        with self._oracle.watching(step) as outputs:
            for host in [self._site.host_named(name) for name in step.hosts] or [self._site.host]:
                print(f"\n{time.strftime('%X')} {host.name}$ {step}", flush=True)
                outputs.append(self._execute(host, step, directory if host is self._site.host else "/", with_yes))
            self._site.settle()
        return "\n".join(outputs)

    def follow(self, step):
        """Pastes a step, and the steps that it prints, without counting them."""
        for each in steps_in(self.run(step), self._hosts):
            if not each.is_aside and not each.is_undo:
                self.run(each)

    def _look(self, command):
        self._looks += 1
        if self._accident.monitor and self._accident.pages:
            # The monitor needs some seconds to notice a problem, or a change of it.
            def has_new_steps():
                said = self._site.monitor.command("status")
                return said.returncode == 1 and any(step not in self._done for step in steps_in(said.stdout, self._hosts)[:1])
            poll(has_new_steps, 10 if self.pasted else PATIENCE)
            time.sleep(1)
        self.changes += Step(command).changes
        return self.type(command)

    def _read(self, output, of_aside=False):
        """The steps of the newest output come first, and asides last. An aside leads further only to steps for a problem that lasts."""
        if not of_aside and self.changes <= GOAL and not asks_for_a_choice(self._last_output):
            self._last_output = output
        steps = [step for step in steps_in(output, self._hosts) if step not in self._done]
        self._undos += [step for step in steps if step.is_undo and step not in self._undos]
        steps = [step for step in steps if not step.is_undo]
        self._asides += [step for step in steps if step.is_aside and not of_aside and step not in self._asides]
        steps = [step for step in steps if not step.is_aside and not (of_aside and self.ended_after is not None)]
        self._waiting = steps + [step for step in self._waiting if step not in steps]

    def _paste(self, step):
        self._done.add(step)
        self.pasted += 1
        self.changes += step.changes
        for _ in range(2 if self._site.repeats_commands else 1):
            for each in self._circumstances:
                each.before_paste(self, step)
            self._read(self.run(step), step.is_aside)

    def _check_end(self):
        if self.ended_after is None and self._accident.has_ended():
            self.ended_after = self.changes
            self.note(f"The problem has ended, after {self.changes} commands that change something.")

    def _execute(self, host, step, directory, with_yes):
        if step.settings:
            return self._change_settings(step, host)
        if step.delete_under is not None:
            return self._delete_keys(step.delete_under)
        command = step.command
        if with_yes:
            command = WITH_YES + re.sub(r"^(\S+\.sh)(?= |$)(?!.*--yes)", r"\1 --yes", command)
        began = time.monotonic()
        code, output = type_in_terminal(host, f"cd {shlex.quote(directory)}\n{command}", self._site.passwords, 2 * PATIENCE)
        output = re.sub(r"\x1b\[[0-9;?]*[A-Za-z]", "", output)
        print(f"{output.rstrip()}\n[exit code {code}, {time.monotonic() - began:.1f} s]", flush=True)
        crashes.check(f"`{step}`", code, output)
        return output

    def _change_settings(self, step, host):
        for member in self._site.members:
            if step.hosts and member.host is not host:
                continue
            member.flags |= dict(step.settings)
            member.install_unit()
            # A procedure for one host has its own step for the restart.
            if member.runs() and not step.hosts:
                member.stop()
                member.start()
                self._site.settle()
        return ""

    def _delete_keys(self, prefix):
        try:
            print(self._site.call("kv/deleterange", **prefix_range(prefix)).get("deleted", 0), "keys deleted")
        except Failed as failure:
            print(failure)
        return ""

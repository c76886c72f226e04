"""Finds the steps in an output as a person does: by their shape, without knowing the product's commands, flags or sentences."""

import re
import subprocess
from dataclasses import dataclass, field

PROGRAMS = ("etcd-monitor|etcdctl|etcdutl|systemctl|journalctl|ssh|scp|sudo|rm|mv|cp|install|mkdir|chown|find|sed|tee|printf|echo|cat|"
            "export|df|du|ls")
SCRIPT = r"[\w.~/-]*/[\w.-]+\.sh"
COMMAND = re.compile(rf"(?:\(|(?:[A-Za-z_]+=\S+ +)*(?:(?:{PROGRAMS}) |{SCRIPT}(?: |$)))")
IN_PROSE = re.compile(rf": +((?:etcd-monitor |{SCRIPT}(?: -|$)).*)$|(?::|\b[Rr]un) `(etcd-monitor [^`]+)`")
PLACEHOLDER = re.compile(r"[ =](?:[A-Z][A-Z_]{1,}|<[a-z ]+>)(?: |$)|…")
DELETE_KEYS = re.compile(r"\bdelete\b[^.:]*? keys (?:under|below|with the prefix|that (?:begin|start) with) (\"[^\"]*\"|`[^`]*`|\S+?)[.,:;]?(?:\s|$)", re.I)
SETTING = re.compile(r"--([a-z-]+)=([^\s`]+)")
VARIABLE = re.compile(r"ETCD_([A-Z_]+)=(\S+)")
UNDO = re.compile(r"\bundo|\broll(?:s|ing)?[ -]?back|\breturn to the old", re.I)
CHOICE = re.compile(r"\b(?:choose|decide)\b|\bspecify (?:the one|which)\b|\bwhich\b[^.]* (?:you want|you need|no longer needed)\b", re.I)
ERRAND = re.compile(r"\b(?:free|add) (?:some |more |up )?(?:disk )?space (?:on|there)\b|\benlarge\b|\bnot enough (?:disk )?space\b|"
                    r"(?-i:\breplace [A-Z]{2,}\b)", re.I)
# Whatever is not known to only read counts as a change.
ONLY_READS = re.compile(r"etcd-monitor (?:status|explain|check(?!.*--fix)|incident (?:show|list)|alerts|rules|history|repair (?:list|plan)|member list|"
                        r"backup (?:list|restore-plan|verify)|.*--dry-run|"
                        r"ctl (?:--\S+ )*(?:deletions|du|get|diff|history|top-keys|endpoint|alarm list|member list|snapshot))|"
                        r"(?:journalctl|systemctl (?:status|daemon-reload)|df|du|ls|cat|find|lsblk|echo|export|read|cd)\b")


@dataclass(frozen=True)
class Step:
    """One of `command`, `delete_under` and `settings` is set. The last two are instructions in prose."""

    command: str = ""
    delete_under: str | None = None
    settings: tuple = ()   # of etcd: pairs of a flag and its value
    hosts: tuple = ()      # empty: the operator's own host, or for settings every member
    is_undo: bool = field(default=False, compare=False)
    is_aside: bool = field(default=False, compare=False)  # within a sentence, such as a pointer to more details
    introduction: str = field(default="", compare=False)
    offer: str = field(default="", compare=False)  # the whole output that printed it

    @property
    def changes(self):
        """How many of its commands change something."""
        parts = [part.strip("() ") for part in re.split(r"&&|;|\n", self.command)]
        return sum(1 for part in parts if part and not ONLY_READS.match(part)) if self.command else 1

    def __str__(self):
        if self.settings:
            return f"(sets {' '.join(f'--{name}={value}' for name, value in self.settings)})"
        return self.command or f"(deletes the keys under {self.delete_under!r})"


def sentences(text):
    return re.split(r"(?<=[.!?])\s+|\n", text)


def asks_for_a_choice(output):
    """A careful person would stop here. The careless one pastes every alternative."""
    return bool(CHOICE.search(output))


def needs_a_person(output):
    """It asks for a choice, or for something that no command can do, such as finding a file or enlarging a disk."""
    return asks_for_a_choice(output) or bool(ERRAND.search(output))


def _is_complete(command):
    if command.endswith("\\"):
        return False
    checked = subprocess.run(["bash", "-n"], input=command, capture_output=True, text=True)
    return checked.returncode == 0 and not checked.stderr


def _indentation(line):
    return len(line) - len(line.lstrip())


def _take_command(lines):
    """Removes the lines of the first command, which may continue after `&&` or within quotes."""
    margin = _indentation(lines[0])
    for count in range(1, len(lines) + 1):
        command = "\n".join(line[min(margin, _indentation(line)):] for line in lines[:count])
        if _is_complete(command):
            del lines[:count]
            return command
    del lines[0]
    return None


def _hosts_in(introduction, hosts):
    places = re.findall(r"\bon ((?:[\w.-]+(?:,? and |, ))*[\w.-]+)(?: \([^)]*\)| as \w+)?:", introduction, re.I)
    return tuple(name for place in places for name in re.findall(r"[\w.-]+", place) if name in hosts)


def _instructions(line):
    for found in DELETE_KEYS.finditer(line):
        if not re.search(r"(?:not|never) $", line[:found.start()], re.I):
            yield {"delete_under": found[1].strip('"`')}
    for sentence in sentences(line):
        if re.search(r"\bset\b.*\b(?:every|each|all) members?", sentence, re.I) and (settings := SETTING.findall(sentence)):
            yield {"settings": tuple(settings), "is_aside": True}


def steps_in(output, hosts=()):
    """In the order in which they are printed. `hosts` are the names and addresses that the operator can log in to."""
    steps, lines, introduction = [], output.splitlines(), ""
    # A command that shows its progress has carried out the plan above that.
    if progress := next((number for number, line in enumerate(lines) if line.startswith("[1/")), None):
        del lines[:progress]

    def add(introduction, command="", **more):
        if not PLACEHOLDER.search(command):
            last = sentences(introduction)[-1]
            steps.append(Step(command, introduction=introduction, offer=output, **more,
                              is_undo=bool(command and (UNDO.search(last) or re.search(r"rollback\.sh", command)))))

    while lines:
        line = lines[0].strip()
        if lines[0].startswith(" ") and COMMAND.match(line) and not line.endswith("."):
            if command := _take_command(lines):
                add(introduction, command, hosts=_hosts_in(introduction, hosts))
            continue
        del lines[0]
        if (setting := SETTING.match(line) or VARIABLE.match(line)) and (place := _hosts_in(introduction, hosts)):
            add(introduction, settings=((setting[1].lower().replace("_", "-"), setting[2]),), hosts=place)
            continue
        for instruction in _instructions(line):
            add(line, **instruction)
        for found in IN_PROSE.finditer(line):
            add(line[:found.start() + 1], (found[1] or found[2]).removesuffix("."), is_aside=True)
        introduction = line or introduction
    return list(dict.fromkeys(steps))

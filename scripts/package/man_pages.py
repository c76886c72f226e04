#!/usr/bin/env python3
"""man_pages.py PROGRAM FOLDER: writes the man pages of etcd-monitor to FOLDER/man1 and FOLDER/man5.

They come from the help texts and the configuration reference that PROGRAM prints, so they have every declared option.
"""
import re
import subprocess
import sys
from pathlib import Path

HEADING = re.compile(r"[A-Z][\w ]*:$")


def output(program, *arguments):
    return subprocess.run([program, *arguments], check=True, capture_output=True, text=True).stdout


def roff(text):
    text = text.replace("\\", "\\e").replace("-", "\\-")
    text = re.sub(r"`([^`]+)`", r"\\fB\1\\fR", text)
    return "\\&" + text if text.startswith((".", "'")) else text


def verbatim(lines):
    return [".PP", ".nf", *(roff(line) for line in lines), ".fi"]


def options(lines):
    out = []
    for line in lines:
        if line.startswith("  --"):
            flag, _, value = line.strip().partition(" ")
            out += [".TP", rf"\fB{roff(flag)}\fR {roff(value)}".rstrip()]
        else:
            out.append(roff(line.strip()))
    return out


def help_page(text):
    """The paragraphs of a help text: usage, description, lists, examples and groups of options."""
    out, has_options = [], False
    for paragraph in text.strip().split("\n\n"):
        first, *rest = lines = paragraph.split("\n")
        if first.startswith("Usage: "):
            usage = re.sub(r" \| (?=etcd-monitor)", "\n", first.removeprefix("Usage: ")).split("\n") + [line.strip() for line in rest]
            out += [".SH SYNOPSIS", *verbatim(usage)[1:], ".SH DESCRIPTION"]
        elif HEADING.match(first) and rest and rest[0].startswith("  --"):
            out += ([] if has_options else [".SH OPTIONS"]) + [f".SS {roff(first[:-1])}", *options(rest)]
            has_options = True
        elif HEADING.match(first) and rest:
            out += [f".SH {first[:-1].upper()}", *verbatim(rest)[1:]]
        elif first.startswith("  "):
            out += verbatim(lines)
        else:
            out.append(".PP")
            for line in lines:
                out += [roff(line)] + ([".br"] if line.endswith(".") and line != lines[-1] else [])
    return out


def command_page(program: str, command: str) -> list[str]:
    """The page of a command, with what the help of each subcommand adds to it."""
    text = output(program, command, "--help-all")
    out: list[str] = help_page(text)
    listed = text.partition("\nCommands:\n")[2].split("\n\n")[0]
    for name in re.findall(r"^  ([a-z-]+(?: [a-z-]+)*) ", listed, re.M):
        own = [part for part in output(program, command, *name.split(), "--help-all").split("\n\n") if part not in text]
        out += [f".SH {roff(name.upper())}", *(".PP" if line.startswith(".SH") else line for line in help_page("\n\n".join(own)))]
    return out


def ctl_page(program):
    """The page of `ctl`, with the help of each of its commands."""
    title, usage, text, global_flags = output(program, "ctl", "--help-all").split("\n\n", 3)
    out = help_page("\n\n".join([usage, title, text])) + [".SH COMMANDS IN DETAIL"]
    for name in re.findall(r"^  (\S+(?: \S+)*)  ", text, re.M):
        out += [f".SS {roff(name)}", *verbatim(output(program, "ctl", "help", *name.split()).strip().split("\n")[2:])[1:]]
    return out + [".SH OPTIONS OF ALL COMMANDS", *verbatim(global_flags.strip().split("\n"))[1:]]


def configuration_page(reference):
    """The keys of the configuration file, from the tables of `config docs`."""
    out = [".SH DESCRIPTION", "etcd-monitor reads its configuration from a YAML file: the one that", r"\fB\-\-config\fR names, or ./config.yaml.",
           "The systemd service reads /etc/etcd\\-monitor/config.yaml.", ".SH KEYS"]
    for line in reference.splitlines():
        if line.startswith("## "):
            out.append(f".SS {roff(line[3:])}")
        elif line.startswith("| `"):
            key, value, default, meaning, flag, variable, change = (
                cell.strip().replace(r"\|", "|") for cell in re.split(r"(?<!\\)\|", line)[1:-1])
            notes = [f"Default: {default}." if default else "", f"Flag: {flag}." if flag else "",
                     f"Environment: {variable}." if variable else "", "A change needs a restart." if change == "restart" else ""]
            out += [".TP", f"{roff(key)} ({roff(value)})", roff(meaning), *(roff(note) for note in notes if note)]
        elif line and not line.startswith(("|", "# ")):
            out += [".PP", roff(re.sub(r"\[[^]]+\]\((\S+\.md)\)", r"docs/reference/\1", line))]
    return out


def main():
    program, folder = sys.argv[1], Path(sys.argv[2])
    version = output(program, "--version").split("\n")[0]

    def write(name, section, summary, lines, see_also):
        path = folder / f"man{section}" / f"{name}.{section}"
        path.parent.mkdir(parents=True, exist_ok=True)
        references = ", ".join(rf"\fB{roff(page)}\fR({number})" for page, number in see_also)
        path.write_text("\n".join([f'.TH {roff(name.upper())} {section} "" "{version}"', ".SH NAME", rf"{roff(name)} \- {roff(summary)}",
                                   *lines, ".SH SEE ALSO", references, ""]), encoding="utf-8")

    overview = output(program, "help")
    commands = dict(re.findall(r"^  (\S+) +(.+)$", overview.split("Examples:\n")[0], re.M))
    del commands["help"], commands["version"]
    for command, summary in commands.items():
        lines = ctl_page(program) if command == "ctl" else command_page(program, command)
        write(f"etcd-monitor-{command}", 1, summary, lines, [("etcd-monitor", 1), ("etcd-monitor", 5)])
    # The groups of flags of the monitor itself follow its examples.
    text = overview.strip() + "\n\n" + output(program, "run", "--help").split("Examples:\n")[1].split("\n\n", 1)[1]
    write("etcd-monitor", 1, "monitor for etcd clusters", help_page(text),
          [("etcd-monitor", 5), *((f"etcd-monitor-{command}", 1) for command in commands)])
    write("etcd-monitor", 5, "configuration file of etcd-monitor", configuration_page(output(program, "config", "docs")), [("etcd-monitor", 1)])


if __name__ == "__main__":
    main()

"""man_pages_test.py PROGRAM: the man pages have every command, flag and configuration key that the program declares."""
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = sys.argv.pop(1)
SCRIPT = Path(__file__).parents[2] / "scripts/package/man_pages.py"


def output(*arguments):
    return subprocess.run([PROGRAM, *arguments], check=True, capture_output=True, text=True).stdout


class ManPages(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        with tempfile.TemporaryDirectory() as folder:
            subprocess.run([sys.executable, "-B", SCRIPT, PROGRAM, folder], check=True)
            cls.pages = {path.name: path.read_text(encoding="utf-8").replace(r"\-", "-") for path in Path(folder).glob("man*/*")}

    def test_have_every_command_with_its_flags(self):
        commands = re.findall(r"^  (\S+) ", output("help").split("Examples:\n")[0], re.M)
        self.assertIn("check", commands)
        for command in set(commands) - {"help", "version", "ctl"}:
            flags = re.findall(r"^  (--\S+)", output(command, "--help-all"), re.M)
            self.assertIn("--help", flags)
            for flag in flags:
                self.assertIn(rf"\fB{flag}\fR", self.pages[f"etcd-monitor-{command}.1"])

    def test_have_the_flags_of_subcommands(self):
        for command, flag in (("backup", "--bump-revision"), ("alerts", "--member"), ("config", "--slack")):
            self.assertIn(rf"\fB{flag}\fR", self.pages[f"etcd-monitor-{command}.1"])

    def test_have_the_flags_of_the_monitor(self):
        flags = re.findall(r"^  (--\S+)", output("run", "--help"), re.M)
        self.assertIn("--endpoints", flags)
        for flag in flags:
            self.assertIn(rf"\fB{flag}\fR", self.pages["etcd-monitor.1"])

    def test_have_the_commands_of_ctl(self):
        page = self.pages["etcd-monitor-ctl.1"]
        for text in (".SS lease grant", "etcd-monitor ctl lease grant", "--command-timeout"):
            self.assertIn(text, page)

    def test_have_every_configuration_key(self):
        keys = re.findall(r"^\| (`.+?`) \| ", output("config", "docs"), re.M)
        self.assertIn("`endpoints`", keys)
        self.assertNotRegex(self.pages["etcd-monitor.5"], r"\n#|\]\(\S+\.md\)", "Markdown is left")
        for key in keys:
            self.assertIn(re.sub(r"`(.+?)`", r"\\fB\1\\fR", key) + " (", self.pages["etcd-monitor.5"])


if __name__ == "__main__":
    unittest.main()

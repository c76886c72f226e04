"""build.ps1 in PowerShell on Linux. For the Windows branch, $IsWindows is set and a stand-in for wsl runs the command."""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
COMMANDS = re.findall(r"'([\w-]+)'", re.search(r"ValidateSet\((.*)\)", (ROOT / "build.ps1").read_text()).group(1))

# As in wsl.exe, --exec runs a program of the distribution without a shell.
WSL = """#!/bin/sh
[ "$1 $2" = "--distribution Debian" ] || { echo "There is no distribution with the supplied name."; exit 255; }
shift 2
[ "$1" = --cd ] && [ "$3" = --exec ] || { echo "wsl: unexpected arguments: $*" >&2; exit 99; }
cd "$2" && shift 3 && PATH=$DISTRIBUTION exec "$@"
"""
# It passes ARGS to the program as the real Makefile does.
MAKEFILE = """fmt:
\t@exit 1
%:
\t@./program $@ $(ARGS)
"""


class BuildScript(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.pwsh = shutil.which("pwsh") or subprocess.check_output(
            [ROOT / "scripts/get-conda.sh", ROOT / ".deps/powershell", "powershell=7"], text=True).strip() + "/pwsh"

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.clone = self.folder / "my projects/etcd-monitor"
        self.write(self.clone / "build.ps1", (ROOT / "build.ps1").read_text())
        self.write(self.clone / "Makefile", MAKEFILE)
        self.write(self.clone / "program", f"#!{sys.executable} -S\nimport json, sys\nprint(json.dumps(sys.argv[1:]))\n")
        self.write(self.clone / "bin/etcd-monitor.exe", '#!/bin/sh\n[ "$1" != --fail ] || exit 3\nexec ./program exe "$@"\n')
        self.write(self.clone / "scripts/install-deps.sh", "#!/bin/sh\necho '[\"install-deps.sh\"]'\n")
        self.write(self.folder / "windows/wsl", WSL)
        (self.folder / "linux").mkdir()
        for program in ("make", "sh"):
            (self.folder / "linux" / program).symlink_to(shutil.which(program))

    def write(self, path, text):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755)

    def build(self, *calls, system="windows", prelude=""):
        """Runs build.ps1 once for each of the calls, from another folder."""
        prelude += f"$ErrorActionPreference = 'Stop'; $env:PATH = '{self.folder / system}';"
        if system == "windows":
            prelude += "Set-Variable IsWindows $true -Force;"
        script = prelude + "".join(f"& '{self.clone}/build.ps1' {call};" for call in calls) + "exit $LASTEXITCODE"
        environment = {"PATH": os.environ["PATH"], "DISTRIBUTION": str(self.folder / "linux"), "HOME": str(self.folder), "NO_COLOR": "1",
                       "POWERSHELL_TELEMETRY_OPTOUT": "1", "POWERSHELL_UPDATECHECK": "Off"}
        return subprocess.run([self.pwsh, "-NoProfile", "-NonInteractive", "-Command", script], cwd=self.folder, env=environment,
                              capture_output=True, text=True, timeout=120)

    def started(self, *calls, **options):
        done = self.build(*calls, **options)
        self.assertEqual(done.returncode, 0, done.stderr)
        return [json.loads(line) for line in done.stdout.splitlines() if line.startswith("[")]

    def assert_refused(self, done, message):
        self.assertNotEqual(done.returncode, 0)
        self.assertIn(message, re.sub(r"\s+\|?\s*", " ", done.stderr))
        self.assertEqual(done.stdout, "")

    def test_every_command_is_a_target_of_the_makefile(self):
        self.assertLessEqual({*COMMANDS, "build-windows"}, set(re.findall(r"^([a-z-]+):", (ROOT / "Makefile").read_text(), re.MULTILINE)))

    def test_commands_run_their_targets(self):
        targets = [command for command in COMMANDS if command not in ("deps", "fmt")]
        on_windows = {"build": [["build-windows"]], "run": [["build-windows"], ["exe"]], "benchmark": [["build-windows"], ["exe", "bench"]]}
        for system, special in (("windows", on_windows), ("linux", {})):
            self.assertEqual(self.started("", *(f"-Command {target}" for target in targets), system=system),
                             [call for target in ["help", *targets] for call in special.get(target, [[target]])])

    def test_the_case_of_a_command_is_ignored(self):
        self.assertEqual(self.started("-Command Clean"), [["clean"]])

    def test_arguments_reach_the_program(self):
        call = """demo -Arguments '--endpoints=a:1,b:2 --name="two words" --password=''pa$$word'''"""
        wanted = [["demo", "--endpoints=a:1,b:2", "--name=two words", "--password=pa$$word"]]
        self.assertEqual(self.started(call), wanted)
        self.assertEqual(self.started(call, system="linux"), wanted)
        # Windows PowerShell 5 passes arguments in this way.
        self.assertEqual(self.started(call, prelude="$PSNativeCommandArgumentPassing = 'Legacy';"), wanted)

    def test_arguments_reach_the_windows_program(self):
        call = r"""benchmark -Arguments 'write --cacert="C:\my files\ca.pem" --password=pa$$;word'"""
        self.assertEqual(self.started(call)[1], ["exe", "bench", "write", r"--cacert=C:\my files\ca.pem", "--password=pa$$;word"])

    def test_an_old_program_does_not_run_after_a_failed_build(self):
        self.write(self.clone / "Makefile", "build-windows:\n\t@exit 1\n")
        done = self.build("run")
        self.assertEqual((done.returncode, done.stdout), (2, ""))

    def test_arguments_are_not_dropped(self):
        self.assert_refused(self.build("run --first --second"), "--second")
        self.assert_refused(self.build("test -Arguments '-L unit'"), "-Arguments applies only to run, demo and benchmark")

    def test_a_failure_is_the_exit_code(self):
        self.assertEqual(self.build("fmt").returncode, 2)
        self.assertEqual(self.build("run -Arguments '--fail'").returncode, 3)

    def test_an_unknown_command_is_refused(self):
        self.assert_refused(self.build("deploy"), "deploy")

    def test_a_new_distribution_has_no_make(self):
        os.remove(self.folder / "linux/make")
        for system in ("windows", "linux"):
            self.assertEqual(self.started("deps", system=system), [["install-deps.sh"]])
            self.assert_refused(self.build("build", system=system), "-Command deps")

    def test_a_missing_distribution_is_named(self):
        self.assert_refused(self.build("build -Distribution Trixie"), "Trixie")

    def test_wsl_is_missing(self):
        os.remove(self.folder / "windows/wsl")
        self.assert_refused(self.build("build"), "wsl --install")

    def test_git_for_windows_keeps_the_line_endings_of_scripts(self):
        checked_out = subprocess.check_output(["git", "-c", "core.autocrlf=true", "cat-file", "--filters", "HEAD:scripts/build.sh"], cwd=ROOT)
        self.assertFalse(b"\r" in checked_out)

#!/usr/bin/env python3
"""self_rules_test.py ETCD_MONITOR: the shipped Prometheus rules fire when a monitor fails, and only then.

The series are /metrics of a real monitor. promtool replays them as the scrapes of several monitors, one a minute."""

import json
import os
import shutil
import signal
import subprocess
import sys
import unittest
from pathlib import Path
from typing import Dict, List, Optional, Sequence, Set
from urllib.request import urlopen

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import MonitorCase, Receiver  # noqa: E402

Page = Dict[str, str]
# What happens at a scrape, besides a page.
DOWN: Page = {}  # it fails
GONE = None      # service discovery does not list the target
Scrapes = Sequence[Optional[Page]]
CLOCK = "etcdmon_cluster_view_timestamp_seconds"


def series_of(target: str, scrapes: Scrapes, stalled_at: Optional[int] = None) -> List[Dict[str, str]]:
    """A page has the times of the real monitor, which are replaced with those of the replay. Each gap is a restart."""
    values: Dict[str, List[str]] = {name: [] for page in scrapes if page for name in page}
    values["up"] = []
    started = -3600
    for minute, page in enumerate(scrapes):
        if not page:
            started = minute * 60
        for name, column in values.items():
            value = (page or {}).get(name)
            if name == "up" and page is not GONE:
                value = str(int(bool(page)))
            elif value and name.startswith(CLOCK):
                value = str(60 * min(minute, minute if stalled_at is None else stalled_at))
            elif value and name in ("process_start_time_seconds", "etcdmon_uptime_seconds"):
                value = str(started if name.startswith("process") else minute * 60 - started)
            column.append(value or ("_" if not column or column[-1] in ("_", "stale") else "stale"))
    return [{"series": name.replace("{", f"{{{target},") if "{" in name else f"{name}{{{target}}}", "values": " ".join(column)}
            for name, column in values.items()]


def monitor(instance: str, service: str = "a") -> str:
    return f'job="monitors",service="{service}",instance="{instance}"'


@unittest.skipUnless(shutil.which("promtool"), "skipped: promtool is not installed")
class SelfRules(MonitorCase):
    program = Path(sys.argv[1]).resolve()

    def page(self) -> Page:
        """The series that the rules about the monitor read."""
        with urlopen(f"http://127.0.0.1:{self.port}/metrics") as response:
            lines = [line.rsplit(" ", 1) for line in response.read().decode().splitlines() if not line.startswith("#")]
        return {name: value for name, value in lines if name.split("{")[0] in self.rules.partition("alert: EtcdQuorumLost")[0]}

    def page_with(self, series: str, value: str) -> Page:
        self.wait(f"{series} {value}", lambda: self.page().get(series) == value)
        return self.page()

    def expect(self, cases: Dict[str, tuple], every: int = 1) -> None:
        """Each case has its series, and the alerts that have fired until its end. Those must still fire then, unless they are in brackets.

        `every`: the minutes between two scrapes."""
        def names(expression: str, minutes: int, expected: Set[str]) -> dict:
            return {"expr": f"group by (alertname) ({expression})", "eval_time": f"{minutes}m",
                    "exp_samples": [{"labels": f'{{alertname="EtcdMonitor{name.strip("()")}"}}', "value": 1} for name in expected]}
        firing = 'ALERTS{alertstate="firing"}'
        tests = []
        for name, (series, *alerts) in cases.items():
            end = every * max(each["values"].count(" ") for each in series)
            tests.append({"name": name, "interval": f"{every}m", "input_series": series,
                          "promql_expr_test": [names(f"last_over_time({firing}[30d])", end, set(alerts)),
                                               names(firing, end, {each for each in alerts if "(" not in each})]})
        (self.folder / "test.yml").write_text(json.dumps({"rule_files": ["rules.yml"], "evaluation_interval": f"{every}m", "tests": tests}))
        done = subprocess.run(["promtool", "test", "rules", "test.yml"], cwd=self.folder, capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_each_failure_fires_its_alert(self) -> None:
        self.rules = subprocess.check_output([self.program, "config", "prometheus-rules", "--cluster-alerts"], text=True)
        (self.folder / "rules.yml").write_text(self.rules)
        status = [200]
        chat = self.enterContext(Receiver(lambda _: (status[0], b"")))
        self.start_cluster()

        def reload(*rules: str, **sections: dict) -> None:
            self.configure(alerts={"slack": {"enabled": True, "webhook_url": chat.url}, "routing": {"group_wait": "0s"},
                                   "rules": [{"alert": rule, "expr": "etcd_server_has_leader == 1", "labels": {"severity": "critical"}} for rule in rules]},
                           monitoring={"metrics_interval": "1s"}, **sections)
            if hasattr(self, "monitor"):
                os.kill(self.monitor.pid, signal.SIGHUP)
        reload()
        self.start_monitor()
        broken, waiting = 'etcdmon_channel_broken{channel="slack"}', 'etcdmon_outbox_waiting{channel="slack"}'
        self.wait("a healthy cluster", lambda: self.api("cluster/status")["healthy"])
        well = self.page_with(waiting, "0")
        status[0] = 404
        reload("First")
        self.page_with(broken, "1")
        rejected = self.page_with(waiting, "0")
        status[0] = 200
        subprocess.run([self.program, "alerts", "dead", "retry", "all", f"--config={self.config}"], check=True, capture_output=True)
        self.page_with(broken, "0")
        repaired = self.page_with(waiting, "0")
        status[0] = 503
        reload("First", typo={})
        self.wait("a queued notification", lambda: self.page()[waiting] != "0")
        queued = self.page()
        status[0] = 200
        self.page_with('etcdmon_self_alert{rule="ReloadRefused"}', "1")
        refused = self.page_with(waiting, "0")

        def changed(page: Page, family: str, value: str) -> Page:
            return {**page, next(name for name in page if name.startswith(family)): value}
        isolated = [changed(changed(well, "etcdmon_cluster_pulse_rounds_total", str(60 * minute)), "etcdmon_cluster_pulse_rounds_voided_total", str(60 * minute))
                    for minute in range(40)]
        before = [well] * 20
        other = series_of(monitor("other"), [well] * 60)

        def second(scrapes: Scrapes, service: str = "a", **options: int) -> list:
            return other + series_of(monitor("second", service), before + list(scrapes), **options)
        self.expect({
            "two healthy monitors": (second([well] * 40),),
            "one restart": (second([DOWN] * 2 + [well] * 38),),
            "a pod is replaced": (second([GONE] * 40) + series_of(monitor("new"), [GONE] * 23 + [DOWN] + [well] * 36),),
            "a rolling update": (second([well] * 5 + [GONE] * 35) + series_of(monitor("new"), [GONE] * 20 + [well] * 40),),
            "the only monitor is down": (series_of(monitor("only"), before + [DOWN] * 40), "Missing"),
            "the only monitor is gone": (series_of(monitor("only"), before + [GONE] * 40), "Missing"),
            "one of two is down": (second([DOWN] * 40), "Missing"),
            "one of two is gone": (second([GONE] * 40), "Disappeared"),
            "the only one of another service is gone": (second([GONE] * 40, "b"), "Disappeared"),
            "its replacement never starts": (second([GONE] * 40) + series_of(monitor("new"), [GONE] * 20 + [DOWN] * 40), "Disappeared"),
            "it crashes again and again": (second([DOWN, DOWN, well, well] * 10), "Restarting"),
            "it is stalled": (second([well] * 40, stalled_at=20), "Stalled"),
            "it is isolated": (second(isolated), "Isolated"),
            "its channel rejects everything": (second([rejected] * 40), "CannotNotify"),
            "its channel works again": (second([rejected] * 30 + [repaired] * 10), "(CannotNotify)"),
            "its channel is down": (second([changed(queued, 'etcdmon_self_alert{rule="ReloadRefused"}', "0")] * 40), "CannotNotify"),
            "it cannot write its state": (second([changed(well, "etcdmon_state_db_failing", "1")] * 40), "StateNotSaved"),
            "it has refused a reload": (second([refused] * 40), "Degraded")})

        # Only this rule, because the others would take minutes for a week. promtool loads at most 10,000 samples.
        every = 4
        week = 7 * 24 * 60 // every
        (self.folder / "rules.yml").write_text(self.rules.partition("      - alert: EtcdMonitorDisappeared")[0])
        build = {name: value for name, value in well.items() if name.startswith("etcdmon_build_info")}
        self.expect({"one of two is down for over a week": (
            series_of(monitor("other"), [build] * (week + 60)) + series_of(monitor("second"), [build] * 20 + [DOWN] * (week + 40)), "Missing")}, every)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])

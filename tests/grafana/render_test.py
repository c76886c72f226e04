#!/usr/bin/env python3
"""render_test.py FOLDER [DASHBOARDS]: checks what the Grafana dashboards show before and after faults.

Prometheus evaluates the queries, and Grafana's own libraries turn the results into texts and colours. They are installed from npm into FOLDER.
DASHBOARDS is the folder of the committed dashboards by default."""

import json
import os
import re
import subprocess
import sys
import tempfile
import unittest
import urllib.parse
from pathlib import Path

from clusters import END, FAULT, IDS, INTERVAL, START, open_metrics

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
sys.path[:0] = [str(ROOT / "tests"), str(ROOT / "deploy" / "grafana")]
from harness import Http, Program, free_port, tool, wait_for  # noqa: E402
from generate import DASHBOARDS  # noqa: E402
from panels import CRITICAL, GREY, INFO, OK, WARNING  # noqa: E402

PLAIN = "#ccccdc"  # the text colour of Grafana's default theme
NO_DATA = "not-scraped"

# (dashboard, cluster, member): the text and colour of stats, by title.
STATS = {
    ("cluster", "healthy", ""): {
        "State": ("Healthy", OK), "Failures tolerated": ("1", PLAIN), "Leader": ("m1", PLAIN), "Alerts": ("0", PLAIN), "Quota usage": ("80%", WARNING),
        "Last backup": ("Unknown: set backup_directory", GREY), "Certificate expiry": ("No TLS", GREY), "Requests": ("30 /s", PLAIN)},
    ("cluster", "expiring", ""): {"Certificate expiry": ("3 d", CRITICAL)},
    ("cluster", "dead-leader", ""): {
        "State": ("Unhealthy", WARNING), "Failures tolerated": ("0", WARNING), "Leader": ("m2", PLAIN), "Alerts": ("1", WARNING),
        "Quota usage": ("40%", PLAIN), "Requests": ("20 /s", PLAIN)},
    ("cluster", "lost-quorum", ""): {"State": ("Quorum lost", CRITICAL), "Leader": ("No leader", CRITICAL), "Requests": ("10 /s", PLAIN)},
    **{("cluster", cluster, ""): dict.fromkeys(
        ["State", "Failures tolerated", "Leader", "Quota usage", "Certificate expiry", "Requests"], ("Unknown", GREY)) for cluster in ("undecided", NO_DATA)},
    ("member", "healthy", "m1"): {
        "State": ("serving", OK), "Role": ("leader", OK), "Version": ("3.5.21", PLAIN), "Uptime": ("2 hours", PLAIN), "Replication lag": ("0", PLAIN),
        "Quota usage": ("80%", WARNING), "Certificate expiry": ("No TLS", GREY)},
    ("member", "dead-leader", "m1"): {
        "State": ("down", CRITICAL), **dict.fromkeys(["Role", "Version", "Uptime", "Replication lag", "Quota usage"], ("Unknown", GREY))},
    ("member", "lost-quorum", "m3"): {"State": ("failing", CRITICAL), "Role": ("follower", PLAIN)},
    ("member", "out-of-reach", "m3"): {"State": ("out of reach", GREY), "Role": ("Unknown", GREY), "Uptime": ("Unknown", GREY)},
    ("member", "undecided", "m1"): {"State": ("Unknown", GREY)},
    ("fleet", "healthy|dead-leader|lost-quorum", ""): {
        "Clusters": ("3", PLAIN), "Unhealthy": ("2", WARNING), "Without quorum": ("1", CRITICAL), "Alerts": ("3", WARNING)},
}

# (dashboard, cluster, title): the rows of a table.
TABLES = {
    ("cluster", "healthy", "Members"): [
        f"m1 | {IDS['m1']} | serving | leader | 3.5.21 | 800 MB | 0 | 2 ms | 1.99 ms | 0.50 | 100 MB",
        f"m2 | {IDS['m2']} | serving | follower | 3.5.21 | 400 MB | 0 | 2 ms | 1.99 ms | 0.25 | 50 MB",
        f"m3 | {IDS['m3']} | serving | follower | 3.5.21 | 400 MB | 0 | 2 ms | 1.99 ms | 0.25 | 50 MB"],
    ("cluster", "dead-leader", "Members"): [
        f"m1 | {IDS['m1']} | down | — | — | — | — | — | — | — | —",
        f"m2 | {IDS['m2']} | serving | leader | 3.5.21 | 400 MB | 0 | 2 ms | 1.99 ms | 0.25 | 50 MB",
        f"m3 | {IDS['m3']} | serving | follower | 3.5.21 | 400 MB | 0 | 2 ms | 1.99 ms | 0.25 | 50 MB"],
    ("cluster", "lost-quorum", "Members"): [
        f"m1 | {IDS['m1']} | down | — | — | — | — | — | — | — | —",
        f"m2 | {IDS['m2']} | down | — | — | — | — | — | — | — | —",
        f"m3 | {IDS['m3']} | failing | follower | 3.5.21 | 400 MB | 0 | 2 ms | — | 0.25 | 50 MB"],
    ("cluster", "healthy", "Findings"): [],
    ("cluster", "dead-leader", "Findings"): ["warning | MemberUnreachable | m1"],
    ("cluster", "lost-quorum", "Findings"): ["critical | QuorumLost | —", "warning | MemberUnreachable | m1", "warning | MemberUnreachable | m2"],
    ("cluster", "dead-leader", "Peer links"): ["m1 | · | ? | ?", "m2 | ? | · | 1 ms", "m3 | ? | 1 ms | ·"],
    ("fleet", "healthy|dead-leader|lost-quorum|undecided", "Clusters"): [
        "dead-leader | Unhealthy | 0 | 2 | 3 | 1 | 0 | 40% | 20 /s | — | unknown | No TLS",
        "healthy | Healthy | 1 | 3 | 3 | 0 | 0 | 80% | 30 /s | — | unknown | No TLS",
        "lost-quorum | Quorum lost | 0 | 1 | 3 | 2 | 0 | 40% | 10 /s | — | unknown | No TLS",
        "undecided | Unknown | — | — | — | 0 | 0 | — | — | — | unknown | unknown"],
}

LEADER, SERVING, DOWN = ("leader", INFO), ("serving", OK), ("down", CRITICAL)
# (dashboard, cluster, member): the bars of its timeline.
TIMELINES = {
    ("cluster", "healthy", ""): {"m1": [LEADER], "m2": [SERVING], "m3": [SERVING]},
    ("cluster", "dead-leader", ""): {"m1": [LEADER, DOWN], "m2": [SERVING, LEADER], "m3": [SERVING]},
    ("cluster", "lost-quorum", ""): {"m1": [LEADER, DOWN], "m2": [SERVING, DOWN], "m3": [SERVING, ("failing", CRITICAL)]},
    ("member", "out-of-reach", "m3"): {"m3": [SERVING, ("out of reach", GREY)]},
    ("fleet", "dead-leader|lost-quorum", ""): {
        "dead-leader": [("Healthy", OK), ("Unhealthy", WARNING)], "lost-quorum": [("Healthy", OK), ("Quorum lost", CRITICAL)]},
}


def build_renderer(modules, bundle):
    # @grafana/prometheus names peers that only its query editor needs.
    subprocess.run([ROOT / "scripts/fetch/node-tools.sh", modules, HERE, "--legacy-peer-deps"], check=True)
    subprocess.run([tool("esbuild"), HERE / "render.mjs", "--bundle", "--platform=node", "--main-fields=module,main", "--loader:.css=empty",
                    "--external:@grafana/assistant", f"--alias:@grafana/runtime={HERE / 'runtime.cjs'}", "--log-level=error", f"--outfile={bundle}"],
                   env={**os.environ, "NODE_PATH": str(modules / "node_modules")}, check=True)


class Dashboards(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="grafana-")))
        cls.bundle = folder / "render.cjs"
        build_renderer(cls.modules, cls.bundle)
        texts = {path.stem: path.read_text(encoding="utf-8") for path in cls.dashboards.glob("*.json")}
        cls.boards = {name: [panel for panel in json.loads(text)["panels"] if "targets" in panel] for name, text in texts.items()}
        (folder / "samples").write_text(open_metrics(re.findall(r"etcdmon_member_(\w+)", "".join(texts.values()))))
        subprocess.run([tool("promtool"), "tsdb", "create-blocks-from", "openmetrics", "--quiet", folder / "samples", folder / "tsdb"], check=True)
        (folder / "prometheus.yaml").write_text("{}")
        port = free_port()
        # Imported samples have no staleness markers. With a short lookback, a series still ends at the first scrape that lacks it.
        cls.enterClassContext(Program([tool("prometheus"), f"--config.file={folder}/prometheus.yaml", f"--storage.tsdb.path={folder}/tsdb",
                                       f"--query.lookback-delta={INTERVAL - 1}s", f"--web.listen-address=127.0.0.1:{port}"], folder / "log"))
        cls.prometheus = Http("127.0.0.1", port)
        cls.addClassCleanup(cls.prometheus.close)
        wait_for(lambda: cls.prometheus.get("/-/ready")[0] == 200, 60, "Prometheus")

    def panels(self, board, kind, title=None):
        return [panel for panel in self.boards[board] if panel["type"] == kind and title in (None, panel["title"])]

    def results(self, panel, cluster, member="", start=START, end=END):
        """Prometheus's answer to each query of the panel."""
        variables = {"cluster": cluster, "clusters": cluster, "member": member, "members": ".*", "__rate_interval": f"{4 * INTERVAL}s"}
        answers = []
        for target in panel["targets"]:
            query = re.sub(r"\$(\w+)", lambda name: variables[name[1]], target["expr"])
            path, times = ("query", {"time": end}) if target.get("instant") else ("query_range", {"start": start, "end": end, "step": INTERVAL})
            status, body = self.prometheus.get(f"/api/v1/{path}?{urllib.parse.urlencode({'query': query, **times})}")
            self.assertEqual(status, 200, f"{query}: {body}")
            # The order of an instant query's series is undefined.
            answers.append(sorted(json.loads(body)["data"]["result"], key=lambda series: sorted(series["metric"].items())))
        return answers

    def rendered(self, cases):
        """What each (panel, cluster, member) shows."""
        panels = [{"panel": panel, "results": self.results(panel, cluster, member)} for panel, cluster, member in cases]
        run = subprocess.run(["node", "--require", HERE / "browser.cjs", self.bundle], input=json.dumps(panels), stdout=subprocess.PIPE, encoding="utf-8",
                             env={**os.environ, "NODE_PATH": str(self.modules / "node_modules")}, check=True, timeout=120)
        return json.loads(run.stdout)

    def test_stats(self):
        cases = [(key, title, expected) for key, stats in STATS.items() for title, expected in stats.items()]
        shown = self.rendered([(self.panels(board, "stat", title)[0], cluster, member) for (board, cluster, member), title, _ in cases])
        for (key, title, expected), values in zip(cases, shown):
            with self.subTest(key=key, title=title):
                self.assertEqual(values, [list(expected)])

    def test_every_stat_without_data_says_so_in_grey(self):
        stats = [panel for board in self.boards for panel in self.panels(board, "stat")]
        for panel, values in zip(stats, self.rendered([(panel, NO_DATA, "m1") for panel in stats])):
            with self.subTest(panel["title"]):
                self.assertEqual(values, [[panel["fieldConfig"]["defaults"]["noValue"], GREY]])

    def test_tables(self):
        shown = self.rendered([(self.panels(board, "table", title)[0], cluster, "") for board, cluster, title in TABLES])
        for (key, expected), rows in zip(TABLES.items(), shown):
            with self.subTest(key):
                self.assertEqual(sorted(" | ".join(text for text, _ in row.values()) for row in rows), expected)
                self.assertLessEqual({colour for row in rows for text, colour in row.values() if text.lower() in ("—", "unknown", "no tls")}, {GREY})

    def test_timelines(self):
        shown = self.rendered([(self.panels(board, "state-timeline")[0], cluster, member) for board, cluster, member in TIMELINES])
        for (key, expected), bars in zip(TIMELINES.items(), shown):
            with self.subTest(key):
                self.assertEqual({name: list(map(tuple, row)) for name, row in bars.items()}, expected)

    def test_the_last_values_of_a_dead_member_change_no_panel(self):
        for board, panels in self.boards.items():
            for panel in panels:
                with self.subTest(board=board, title=panel["title"]):
                    kept, dropped = (json.dumps(self.results(panel, cluster, "m1", FAULT + INTERVAL, FAULT + 2 * INTERVAL)).replace(cluster, "")
                                     for cluster in ("dead-leader", "dead-leader-without-values"))
                    self.assertEqual(kept, dropped)

    def test_graphs_show_a_lost_quorum_within_a_minute(self):
        for title, before, after in (("Proposals", 20, 0), ("Failed requests", 0, 0.3)):
            with self.subTest(title):
                [line] = self.results(self.panels("cluster", "timeseries", title)[0], "lost-quorum", start=FAULT, end=FAULT + 60)[0]
                self.assertAlmostEqual(float(line["values"][0][1]), before)
                self.assertAlmostEqual(float(line["values"][-1][1]), after)


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    Dashboards.modules = Path(sys.argv[1]).resolve()
    Dashboards.dashboards = Path(sys.argv[2]) if len(sys.argv) == 3 else DASHBOARDS
    unittest.main(argv=sys.argv[:1])

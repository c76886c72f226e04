"""A whole Grafana dashboard: its rows of panels, variables, links and annotations."""

from dataclasses import dataclass
from typing import List, Sequence, Tuple

from panels import DATASOURCE, Json

WIDTH = 24  # columns of Grafana's grid
TAG = "etcd-monitor"


@dataclass(frozen=True)
class Line:
    """Panels side by side, of equal width."""

    height: int
    panels: Sequence[Json]


@dataclass(frozen=True)
class Section:
    title: str
    lines: Sequence[Line]


def query_variable(name: str, label: str, query: str, several: bool = False) -> Json:
    """A variable that lists what `query` finds in the chosen range of time; with `several`, any number of them, all by default."""
    # Only "on time range change" (2) also finds members that were removed since.
    variable = {"type": "query", "name": name, "label": label, "datasource": DATASOURCE, "query": query, "definition": query,
                "refresh": 2, "sort": 1, "regex": "", "hide": 0, "multi": several, "includeAll": several, "options": [], "current": {}}
    if several:
        variable.update({"allValue": ".*", "current": {"text": ["All"], "value": ["$__all"]}})
    return variable


def datasource_variable() -> Json:
    return {"type": "datasource", "name": "datasource", "label": "Data source", "query": "prometheus", "refresh": 1, "regex": "",
            "hide": 0, "multi": False, "includeAll": False, "options": [], "current": {}}


def monitor_variable(url: str, selector: str) -> Json:
    """The URL of the monitor, for links: `url`, or else the address that Prometheus scrapes."""
    if url:
        return {"type": "constant", "name": "monitor", "query": url, "hide": 2}
    target = f'max by (url) (label_replace(etcdmon_cluster_view_timestamp_seconds{selector}, "url", "http://$1", "instance", "(.+)"))'
    return {**query_variable("monitor", "etcd-monitor", f"query_result({target})"), "regex": '/url="([^"]+)"/', "hide": 2}


def annotation(name: str, colour: str, series: str, text: str) -> Json:
    """Marks the minute after the value of `series` rose."""
    return {"name": name, "datasource": DATASOURCE, "enable": True, "hide": False, "iconColor": colour,
            "expr": f"max({series}) > max({series} offset 1m)", "step": "60s", "titleFormat": name, "textFormat": text}


def _placed(sections: Sequence[Section]) -> List[Json]:
    panels: List[Json] = []
    top = 0

    def place(panel: Json, box: Tuple[int, int, int, int]) -> None:
        x, y, width, height = box
        panels.append({"id": len(panels) + 1, "gridPos": {"x": x, "y": y, "w": width, "h": height}, **panel})

    for section in sections:
        if section.title:
            place({"type": "row", "title": section.title, "collapsed": False, "panels": []}, (0, top, WIDTH, 1))
            top += 1
        for line in section.lines:
            width = WIDTH // len(line.panels)
            for index, panel in enumerate(line.panels):
                place(panel, (index * width, top, width, line.height))
            top += line.height
    return panels


@dataclass(frozen=True)
class Board:
    uid: str
    title: str
    description: str
    own_page: str  # of the monitor's own dashboard
    variables: Sequence[Json]
    sections: Sequence[Section]
    annotations: Sequence[Json] = ()

    def json(self) -> Json:
        def link(**properties: object) -> Json:
            return {"title": "", "url": "", "icon": "external link", "tooltip": "", "tags": [], "asDropdown": False, "targetBlank": False,
                    "includeVars": False, "keepTime": False, **properties}

        return {
            "id": None, "uid": self.uid, "title": self.title, "description": self.description, "tags": [TAG],
            "schemaVersion": 39, "editable": True, "graphTooltip": 1, "timezone": "browser", "refresh": "30s",
            "time": {"from": "now-1h", "to": "now"},
            "templating": {"list": [datasource_variable(), *self.variables]},
            "annotations": {"list": list(self.annotations)},
            "links": [link(type="dashboards", title="etcd-monitor dashboards", tags=[TAG], includeVars=True, keepTime=True),
                      link(type="link", title="Open in etcd-monitor", url=self.own_page, targetBlank=True)],
            "panels": _placed(self.sections)}

"""Queries of the monitor's series that several dashboards use.

All aggregate, so that two monitors of one cluster, or one that moved to another address, give one line."""

from panels import CRITICAL, GREY, OK, WARNING, Format, Limits, Words

HOUR, DAY = 3600, 86400

BYTES = Format("decbytes")
SECONDS = Format("s")
RATE = Format("suffix:/s")
QUOTA_SHARE = Format("percentunit", Limits(warning=0.75, critical=0.85), maximum=1)
BACKUP_AGE = Format("suffix:h", Limits(warning=36, critical=72), decimals=0)
DAYS_LEFT = Format("suffix:d", Limits(warning=30, critical=7, low=True), decimals=0)

STATE: Words = {0: ("Quorum lost", CRITICAL), 1: ("Unhealthy", WARNING), 2: ("Healthy", OK)}
ROLE: Words = {0: ("follower", "text"), 1: ("leader", OK), 2: ("learner", GREY)}
PRESENCE: Words = {0: ("down", CRITICAL), 1: ("up", GREY), 2: ("leader", OK)}
REACH: Words = {"reachable": ("up", OK), "suspect": ("suspect", WARNING), "unreachable": ("unreachable", CRITICAL), "hung": ("hung", CRITICAL),
                "backend_busy": ("database busy", WARNING), "defragmenting": ("defragmenting", GREY), "unknown": ("unknown", GREY)}


def cluster(name: str, selector: str, by: str = "") -> str:
    return f"max{by}(etcdmon_cluster_{name}{selector})"


def member(name: str, selector: str, by: str = "member") -> str:
    """A value of each member that is up: those of the others are the last known ones."""
    return f"max by ({by}) (etcdmon_member_{name}{selector} and etcdmon_member_up{selector} == 1)"


def state(selector: str, by: str = "") -> str:
    """A key of STATE."""
    return f"min{by}(etcdmon_cluster_has_quorum{selector}) * (1 + min{by}(etcdmon_cluster_healthy{selector}))"


def presence(selector: str) -> str:
    """A key of PRESENCE for each member. Members that are down have no role."""
    up = f"etcdmon_member_up{selector}"
    return f"max by (member) ({up} * (1 + etcdmon_member_is_leader{selector}) or {up})"


def role(selector: str, by: str) -> str:
    """A key of ROLE for each member."""
    return f"max by ({by}) (etcdmon_member_is_leader{selector} + 2 * etcdmon_member_is_learner{selector})"


def quota_share(selector: str, by: str = "") -> str:
    return f"max{by}(etcdmon_member_db_size_bytes{selector} / etcdmon_member_db_quota_bytes{selector})"


def backup_age(selector: str, by: str = "") -> str:
    """In hours."""
    return f"(time() - {cluster('last_backup_timestamp_seconds', selector, by)}) / {HOUR}"


def days_left(selector: str, by: str = "") -> str:
    """Until the first certificate expires."""
    return f"(min{by}(etcdmon_member_certificate_expiry_timestamp_seconds{selector}) - time()) / {DAY}"


def ignored_rounds(selector: str, by: str = "") -> str:
    """Share of the monitor's rounds without a result."""
    return (f"max{by}(rate(etcdmon_cluster_pulse_rounds_voided_total{selector}[$__rate_interval])"
            f" / rate(etcdmon_cluster_pulse_rounds_total{selector}[$__rate_interval]))")

// Incidents of the fake API: one for each cluster with alerts, and some that have ended.

const MINUTE = 60_000;
const iso = (time) => new Date(time).toISOString();

export const incidentId = (name) => `${Buffer.from(name).toString("hex").slice(0, 16).padEnd(16, "0")}-1`;

/** `alert`: the id of the alert that opened it. */
export const endedId = (alert) => `${alert.slice(0, 16)}-0`;

const entry = (at, kind, severity, text, by = null) => ({
  at: iso(at),
  kind,
  severity,
  text,
  by,
  of_other_incident: false,
});

const factOf = ({ at, kind, severity, text, by }) => ({
  since: at,
  until: null,
  end: "none",
  is_to_the_minute: false,
  is_start_unobserved: false,
  kind,
  severity,
  text,
  by,
});

function open(name, headline, alerts, isAcknowledged) {
  const started = Date.parse(alerts[0].firing_since);
  return {
    id: incidentId(name),
    key: alerts[0].id,
    cluster: name,
    cause: alerts[0].id,
    title: alerts[0].summary,
    severity: headline.tone === "critical" ? "critical" : "warning",
    headline,
    problem_began_at: iso(started),
    problem_ended_at: null,
    has_active_problem: true,
    problem_seconds: null,
    is_start_unobserved: false,
    is_end_unobserved: false,
    acknowledged_by: isAcknowledged ? ["ann"] : [],
    began_at: iso(started),
    started_at: iso(started),
    ended_at: null,
    acknowledged_after_seconds: isAcknowledged ? 270 : null,
    impact_after_seconds: headline.tone === "critical" ? 0 : null,
    recovered_after_seconds: null,
    resolved_after_seconds: null,
    acknowledgement: isAcknowledged
      ? { by: "ann", comment: "Starting ledger-2 again.", at: iso(started + 4.5 * MINUTE), until: null }
      : null,
    likely_cause:
      headline.tone === "critical"
        ? {
            kind: "disk_full",
            text: "The disk of infra3 is full, so etcd stopped there. infra2 had stopped responding earlier.",
            certainty: "likely",
            ended_at: null,
            evidence: [
              {
                text: "Free disk space of infra3",
                before: 9.1e9,
                now: 0,
                unit: "bytes",
                metric: "disk_free_bytes",
                member: "infra3",
                at: iso(started - 28 * MINUTE),
              },
              {
                text: "infra3 refuses connections",
                before: null,
                now: null,
                unit: null,
                metric: null,
                member: null,
                at: iso(started),
              },
            ],
          }
        : null,
    unavailable_seconds: headline.text === "Quorum is lost." ? 600 : headline.tone === "unknown" ? null : 0,
    rank: 0,
    outage_count: headline.text === "Quorum is lost." ? 1 : headline.tone === "unknown" ? null : 0,
    alert_count: alerts.length,
    alerts: alerts.map((alert) => alert.id),
  };
}

function ended(incident, started) {
  return {
    ...incident,
    id: endedId(incident.key),
    severity: "critical",
    headline: {
      text: "Quorum was lost.",
      impact: "Applications could not write for 21 min 38 s.",
      tone: "ok",
      since: iso(started),
      until: iso(started + 1_298_000),
    },
    problem_began_at: iso(started),
    problem_ended_at: iso(started + 1_298_000),
    problem_seconds: 1298,
    acknowledged_by: ["ann"],
    has_active_problem: false,
    rank: null,
    began_at: iso(started),
    started_at: iso(started),
    ended_at: iso(started + 54.2 * MINUTE),
    acknowledged_after_seconds: 273,
    impact_after_seconds: 0,
    recovered_after_seconds: 1298,
    resolved_after_seconds: 3252,
    acknowledgement: { by: "ann", comment: "Starting infra2 again.", at: iso(started + 273_000), until: null },
    unavailable_seconds: 1298,
  };
}

/** `rows`: the name, headline and alerts of each cluster with alerts. */
export function incidentsOf(rows, now) {
  const all = rows.map(({ name, headline, alerts }, index) => open(name, headline, alerts, index === 0));
  const tones = ["critical", "unknown", "warning", "notice"];
  const ranked = all.toSorted((a, b) => tones.indexOf(a.headline.tone) - tones.indexOf(b.headline.tone));
  for (const [rank, incident] of ranked.entries()) incident.rank = rank;
  return all.length === 0 ? [] : [...all, ended(all[0], now - 26 * 60 * MINUTE)];
}

export function storyOf(incident, alerts, next) {
  const started = Date.parse(incident.started_at);
  const isOpen = incident.ended_at === null;
  const timeline = [
    { ...entry(started - 25 * MINUTE, "event", "info", "Writes are back to normal."), of_other_incident: true },
    entry(started - 12 * MINUTE, "event", "warning", "infra2 refuses connections."),
    entry(started - 6 * MINUTE, "alert", "warning", "The disk of infra3 has 10 % of its space left."),
    entry(started, "impact", "critical", isOpen ? incident.headline.text : "Quorum is lost."),
    entry(started + 15_000, "notification", "info", "PagerDuty and Slack notified"),
    entry(started + 273_000, "acknowledgement", "info", "Starting infra2 again.", "ann"),
    entry(started + 7 * MINUTE, "note", "info", "The host needs 10 min more.", "ben"),
  ];
  if (!isOpen) {
    const end = Date.parse(incident.ended_at);
    timeline.push(
      entry(started + 1_284_000, "event", "info", "infra2 is responding again."),
      entry(started + 1_298_000, "recovery", "info", "Writes work again."),
      entry(
        started + 43 * MINUTE,
        "note",
        "info",
        "Audit logs filled the disk of infra3. Deleted the old ones.",
        "ann",
      ),
      entry(end, "end", "info", "The incident ended."),
      entry(end + 6.5 * 60 * MINUTE, "note", "info", "To do: audit logs get a disk of their own, OPS-2214.", "ben"),
    );
  }
  const lasting = (since, seconds, kind, severity, text) => ({
    ...factOf(entry(since, kind, severity, text)),
    ...(isOpen ? { end: "ongoing" } : { end: "ended", until: iso(started + seconds * 1000) }),
  });
  const facts = [
    lasting(started - 12 * MINUTE, 1284, "problem", "warning", "infra2 refuses connections."),
    lasting(started - 6 * MINUTE, 1500, "problem", "warning", "The disk of infra3 has 10 % of its space left."),
    lasting(started, 1298, "impact", "critical", isOpen ? incident.headline.text : "Quorum is lost."),
    ...timeline.filter(({ kind, by }) => kind === "notification" || by !== null).map(factOf),
  ];
  const range = {
    from: iso(started - 30 * MINUTE),
    to: isOpen ? null : iso(Date.parse(incident.ended_at) + 15 * MINUTE),
  };
  return {
    ...incident,
    next: isOpen ? next : null,
    notified_at: iso(started + 15_000),
    last_notified_at: iso(started + 15_000),
    notified_after_seconds: 15,
    notified: ["PagerDuty", "Slack"],
    ended_by: isOpen ? null : "infra2 is responding again. 14 s later infra1 was elected.",
    budget_left_seconds: 1200,
    budget_seconds: 2592,
    budget_period_seconds: 2_592_000,
    timeline,
    facts,
    charts: [
      { metric: "disk_free_bytes", member: "infra3", by_member: false, ...range },
      { metric: "db_size_bytes", member: null, by_member: true, ...range },
      { metric: "write_requests_per_second", member: null, by_member: false, ...range },
    ],
    writes: { ...range, measure: "bytes" },
    alerts: isOpen ? alerts : alerts.map((alert) => ({ ...alert, state: "resolved" })),
    deliveries: [],
  };
}

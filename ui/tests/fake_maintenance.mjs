// Planned work of the fake API: one that is safe, one that waits, and one that has ended. Others can be started.
const MINUTE = 60_000;
const STILL_SENT = [
  "Quorum is lost, or there is no leader",
  "A member is down for more than 30 min",
  "All other alerts: disks, database, data",
];
const NOT_SENT = {
  MemberUnreachable: "A chosen member is down",
  QuorumAtRisk: "One more failure stops the cluster",
  LeaderChanges: "The leader changes",
  VersionSkew: "Members run different versions",
};

/** Clusters of fleet() with planned work. */
export const WORKED_ON = { safe: "edge-013", waits: "edge-014", ended: "edge-015" };

export class FakeMaintenance {
  /** `ago`: time of the API, so many milliseconds ago. */
  constructor(clusters, ago) {
    this.clusters = clusters;
    this.ago = ago;
    const of = (name, done, busy, changes) => {
      const each = clusters.find((row) => row.name === name);
      return each ? [this.work(each, name, 30, done, busy, changes)] : [];
    };
    const ended = { state: "ended", ended_at: ago(120 * MINUTE), ended_by: "ann" };
    this.all = [
      ...of(WORKED_ON.safe, 2, false, {}),
      ...of(WORKED_ON.waits, 1, true, {}),
      ...of(WORKED_ON.ended, 5, false, {
        ...ended,
        starts_at: ago(143 * MINUTE),
        headline: this.headline("Maintenance has ended.", "Writes paused for at most 0.9 s.", "ok"),
        longest_write_pause_seconds: 0.9,
        longest_write_pause_at: ago(130 * MINUTE),
        steps: [],
      }),
    ];
  }

  headline(text, impact, tone) {
    return { text, impact, tone, since: null, until: null };
  }

  /** `done` members are restarted; `busy`: the next one catches up. */
  work(each, id, left, done, busy, changes = {}) {
    const members = [...each.members].sort((a, b) => Number(a.leads) - Number(b.leads));
    const next = members[done + (busy ? 1 : 0)]?.name ?? null;
    const current = members[done]?.name;
    return {
      id,
      cluster: each.name,
      state: "running",
      by: "ann",
      reason: "etcd 3.6.12 to 3.6.13",
      starts_at: this.ago(15 * MINUTE),
      until: this.ago(-left * MINUTE),
      ended_at: null,
      ended_by: null,
      headline: busy
        ? this.headline(
            "Do not stop any other member.",
            `${current} has not caught up yet. About 20 s left.`,
            "warning",
          )
        : this.headline(
            next ? `Safe to restart ${next}.` : "All members are done.",
            "All members have caught up.",
            "ok",
          ),
      members: members.map((member, index) => ({
        order: index + 1,
        name: member.name,
        id: 1,
        id_hex: member.id_hex,
        state: index < done ? "done" : index === done ? (busy ? "catches_up" : "next") : "waits",
        stopped_at: index < done + (busy ? 1 : 0) ? this.ago((12 - 5 * index) * MINUTE) : null,
        down_seconds: index < done + (busy ? 1 : 0) ? 101 + index : null,
        version_before: "3.6.12",
        role: member.leads ? "leader" : "follower",
        behind: busy && index === done ? 18_204 : 0,
        version: index < done ? "3.6.13" : "3.6.12",
      })),
      done,
      safe: {
        now: !busy,
        next,
        obstacle: busy ? "member_catches_up" : "none",
        reason: "",
        wait_seconds: busy ? 20 : null,
      },
      steps: busy
        ? [{ text: `Wait until ${current} has caught up.`, host: null, command: null, touches: null }]
        : [
            {
              text: `Restart ${next}.`,
              host: "10.20.2.13",
              command: "sudo systemctl restart etcd",
              touches: `${next} only`,
            },
          ],
      suppressed: members.slice(0, done).map((member, index) => ({
        at: this.ago((12 - 5 * index) * MINUTE),
        alert_id: `${index}`,
        rule: "MemberUnreachable",
        subject: member.name,
        severity: "warning",
        resolved: true,
        text: `${member.name} of ${each.name} is down.`,
      })),
      not_sent: Object.entries(NOT_SENT).map(([rule, text]) => ({ rule, text })),
      still_sent: STILL_SENT,
      longest_write_pause_seconds: null,
      longest_write_pause_at: null,
      ...changes,
    };
  }

  plan({ cluster, members }) {
    const each = this.clusters.find((row) => row.name === cluster);
    const work = this.work(each, null, 60, 0, false);
    const chosen = work.members.filter(
      ({ id_hex: id, name }) => !members || members.includes(id) || members.includes(name),
    );
    const up = each.members.length;
    const spare = up - Math.floor(up / 2) - 2;
    const text = spare > 0 ? `${spare} more members can fail.` : "One more failure stops the cluster.";
    return {
      ...work,
      members: chosen,
      safe: {
        ...work.safe,
        reason: `${up} of ${up} members are up, no alert needs attention, and the newest backup is 25 min old.`,
      },
      judgement: { tone: "ok", text: "Safe to start now." },
      while_stopped: chosen.map((member) => ({
        members: [member.id_hex],
        available: up - 1,
        text: `${member.role === "leader" ? "Writes stop for about 1 s, until another member leads." : "Applications work."} ${text}`,
      })),
      while_all_stopped: { members: [], available: up - chosen.length, text: "Applications cannot write or read." },
      notifications_7d: 4,
      critical_7d: 0,
    };
  }

  /** The answer to a request; undefined: it is about something else. */
  answer(method, url, body) {
    const id = url.pathname.split("/api/v1/maintenance")[1];
    if (id === undefined) return undefined;
    const known = this.all.find((work) => id === `/${work.id}`);
    if (method === "POST" && url.searchParams.has("dry_run")) return this.plan(body);
    if (method === "POST") {
      const each = this.clusters.find((row) => row.name === body.cluster);
      const work = this.work(each, `${this.all.length}`, 60, 0, false, {
        by: body.by,
        reason: body.reason ?? null,
        suppressed: [],
      });
      this.all.unshift(work);
      return work;
    }
    if (method === "PATCH") Object.assign(known, body);
    if (method === "DELETE")
      Object.assign(known, {
        state: "ended",
        ended_at: this.ago(0),
        headline: this.headline("Maintenance has ended.", "No pause in writes was observed.", "ok"),
      });
    const cluster = url.searchParams.get("cluster");
    return known ?? { maintenance: this.all.filter((work) => cluster === null || work.cluster === cluster) };
  }
}

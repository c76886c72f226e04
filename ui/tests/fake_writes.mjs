// The history of writes of fake_api.mjs: a steady load, a storm from 28 to 16 minutes ago, and a gap before it.
const MINUTE = 60_000;
const UNITS = { s: 1000, m: MINUTE, h: 60 * MINUTE, d: 1440 * MINUTE };

const steady = (rate) => () => rate;
const storm = (rate, usual) => (minutesAgo) => (minutesAgo <= 28 && minutesAgo > 16 ? rate : usual);
const isGap = (minutesAgo) => minutesAgo <= 50 && minutesAgo > 45;

/** Name, writer, writes per second, bytes of one write. */
const GROUPS = [
  ["widgets.example.com", "widget-operator", storm(550, 0.2), 2000],
  ["leases", "kubelet", steady(38), 500],
  ["events", null, steady(9), 700],
  ["pods", "kubelet or kube-scheduler", steady(4), 6000],
  ["nodes", "kubelet", steady(1), 9000],
  ["configmaps", "helm", steady(0.5), 900_000],
  ["secrets", null, steady(0.004), 3000],
];

const iso = (time) => new Date(time).toISOString();

function timeOf(text, now) {
  const [, number, unit] = /^(\d+)([smhd])$/.exec(text) ?? [];
  return unit ? now - number * UNITS[unit] : Date.parse(text);
}

/** `start`: when the fake monitor started; the storm is relative to it. */
export function writeHistory(cluster, parameters, now, start) {
  const end = timeOf(parameters.get("to") ?? "0s", now);
  const begin = timeOf(parameters.get("from") ?? "1h", now);
  const step = Math.max(1, Math.ceil((end - begin) / MINUTE / 238)) * MINUTE;
  const [from, to] = [Math.floor(begin / step) * step, Math.ceil(end / step) * step];
  const times = Array.from({ length: (to - from) / step }, (_, index) => from + index * step);
  const minutesAgo = (time) => Math.floor(start / MINUTE) - time / MINUTE;
  const known = times.filter((time) => !isGap(minutesAgo(time)));
  const ratesOf = (rate, bytes) => {
    const average = known.reduce((sum, time) => sum + rate(minutesAgo(time)), 0) / known.length;
    const series = (factor) => times.map((time) => (known.includes(time) ? factor * rate(minutesAgo(time)) : null));
    return {
      writes_per_second: average,
      deletes_per_second: 0,
      bytes_per_second: average * bytes,
      writes_per_second_before: rate(Infinity),
      bytes_per_second_before: rate(Infinity) * bytes,
      writes_over_time: series(1),
      bytes_over_time: series(bytes),
    };
  };
  const groups = GROUPS.map(([name, writer, rate, bytes], index) => ({
    name,
    prefix: `/registry/${name}/`,
    resource: name,
    writer,
    rates: ratesOf(rate, bytes),
    parts: [{ name: index === 0 ? "shop" : "kube-system", writer, rates: ratesOf(rate, bytes) }],
    keys: index === 0 ? [{ name: "shop/cart", writer, rates: ratesOf(storm(540, 0), bytes) }] : [],
  }));
  const others = { name: "others", prefix: null, resource: null, writer: null, parts: [], keys: [] };
  const isStorm = groups[0].rates.writes_per_second > 60;
  return {
    cluster,
    from: iso(from),
    to: iso(to),
    step_seconds: step / 1000,
    times: times.map(iso),
    under: parameters.get("under") ?? "",
    problem: null,
    summary: isStorm
      ? "About 90 % of the writes went to widgets.example.com in the namespace shop, probably from widget-operator."
      : null,
    note: "Estimated from 2 % of the writes. Reads and failed transactions are not included.",
    sampled_share: 0.02,
    before: { from: iso(from - (to - from)), to: iso(from) },
    gaps: times.filter((time) => !known.includes(time)).map((time) => ({ from: iso(time), to: iso(time + step) })),
    total: known.length > 0 ? ratesOf((ago) => GROUPS.reduce((sum, [, , rate]) => sum + rate(ago), 2), 2000) : null,
    groups: known.length > 0 ? [...groups, { ...others, rates: ratesOf(steady(2), 100) }] : [],
    shows_keys: true,
    other_load: null,
  };
}

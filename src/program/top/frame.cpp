#include "top/frame.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include <fmt/format.h>

#include "ctl/text/table.hpp"
#include "top/cluster_data.hpp"
#include "top/incident.hpp"
#include "top/last_hour.hpp"
#include "top/lists.hpp"
#include "top/maintenance.hpp"
#include "top/member_table.hpp"
#include "top/paragraphs.hpp"
#include "top/row.hpp"
#include "top/selection.hpp"
#include "top/size.hpp"
#include "top/values.hpp"
#include "top/verdict_rows.hpp"

namespace etcdmon::top {

namespace {

using Rows = std::vector<Row>;

void append_rows(Rows& out, Rows rows) {
  std::ranges::move(rows, std::back_inserter(out));
}

/// What is below the members.
struct Plan {
  ChartPlan chart;
  bool with_chart = false;
  bool with_peers = false;  ///< with alerts or events beside them
  std::size_t events = 0;   ///< rows of a block of its own
};

// Alerts and events need some rows, also of a cluster with one member.
std::size_t rows_beside_peers(std::size_t members) {
  return std::max<std::size_t>(members, 3);
}

// Each block has an empty row before it, and a heading.
Plan plan_for(std::size_t height, std::size_t members) {
  Plan plan;
  const auto block = [](std::size_t rows) { return rows + 2; };
  if (height < block(1)) return plan;
  plan.with_chart = true;
  plan.chart.members = block(members) <= height ? members : 0;
  auto left = height - block(plan.chart.members);
  plan.chart.strips = std::min(left, kStrips);
  left -= plan.chart.strips;
  const auto peers = block(rows_beside_peers(members));
  // The links and events are worth more than the charts of load and latency.
  if (peers > left && peers <= left + kStrips && plan.chart.strips == kStrips) {
    plan.chart.strips -= peers - left;
    left = peers;
  }
  if (peers <= left) {
    plan.with_peers = true;
    left -= peers;
  }
  if (plan.with_peers && left >= kStrips) {
    plan.chart.strip_height = 2;
    left -= kStrips;
  }
  if (left >= block(1)) plan.events = left - 2;
  return plan;
}

void put_block(Row& row, std::size_t at, const Row& part) {
  for (const auto& span : part.spans()) at = row.put(at, span.text, span.style);
}

// The links between members on the left, alerts or events on the right.
void add_peers(Rows& out, const ClusterData& cluster, const Size& size, bool with_alerts) {
  const auto height = rows_beside_peers(cluster.members.size());
  const auto peers = peer_block(cluster.peers, size.width * 3 / 5);
  const auto at = peers.empty() ? 1 : peers.front().width() + (size.is_wide() ? 6 : 4);
  const auto width = size.width - at;
  const auto beside =
      with_alerts ? alert_block(cluster, width, height) : event_block(cluster, width, height);
  for (std::size_t i = 0; i < std::max(peers.size(), beside.size()); ++i) {
    auto& row = out.emplace_back(size.width);
    if (i < peers.size()) put_block(row, 0, peers[i]);
    if (i < beside.size()) put_block(row, at, beside[i]);
  }
}

void add_overview(Rows& out, const Scene& scene, const State& state, const Size& size,
                  std::size_t last) {
  const auto& cluster = scene.cluster;
  const auto members = shown_members(scene, state);
  if (last < out.size() + 3) return;
  out.emplace_back(size.width);
  append_rows(out, member_table(members, state, size, last - out.size() - 1));
  const auto plan = plan_for(last - std::min(last, out.size()), cluster.members.size());
  if (plan.with_chart) {
    out.emplace_back(size.width);
    append_rows(out, last_hour(cluster, kChartRanges[state.range], size, plan.chart));
  }
  if (plan.with_peers) {
    out.emplace_back(size.width);
    add_peers(out, cluster, size, plan.events > 0);
  }
  if (plan.events > 0) {
    out.emplace_back(size.width);
    for (const auto& event : event_block(cluster, size.width - 1, plan.events))
      put_block(out.emplace_back(size.width), 1, event);
  }
}

void add_member(Rows& out, const Scene& scene, const State& state, const Size& size) {
  const auto& members = scene.cluster.members;
  const auto member = std::ranges::find(members, state.member, &MemberRow::id);
  out.emplace_back(size.width);
  if (member == members.end()) {
    out.emplace_back(size.width).put(1, "This member is no longer in the cluster.");
    return;
  }
  append_rows(out, member_table({&*member}, state, size, 1));
  out.emplace_back(size.width);
  constexpr std::size_t kValues = 16;
  for (const auto& [name, value] : member->details) {
    out.emplace_back(size.width).put(1, name, Style::kLabel);
    const auto lines = wrap(value, size.width - kValues - 1);
    for (std::size_t i = 0; i < lines.size(); ++i) {
      if (i > 0) out.emplace_back(size.width);
      out.back().put(kValues, lines[i]);
    }
  }
}

void add_peer_page(Rows& out, const Scene& scene, const Size& size) {
  out.emplace_back(size.width);
  const auto peers = peer_block(scene.cluster.peers, size.width);
  for (const auto& peer : peers) put_block(out.emplace_back(size.width), 0, peer);
  const auto* const text = peers.empty()
                               ? "The terminal is too narrow, or the cluster has only one member."
                               : "Mean round-trip time in ms, from each row to each column.";
  out.emplace_back(size.width);
  out.emplace_back(size.width).put(1, text, Style::kLabel);
}

// From the first column on, so that it can be selected.
void add_command(Rows& out, const Scene& scene, const Size& size) {
  const auto& next = scene.cluster.next;
  out.emplace_back(size.width);
  if (next.command.empty()) {
    out.emplace_back(size.width)
        .put(1, next.text.empty() ? "There is nothing to do." : "The next step has no command.");
    if (!next.text.empty()) add_lines(out, size, 1, next.text, Style::kPlain);
    return;
  }
  const auto* const copied = "Copied to the clipboard, if the terminal supports it:";
  out.emplace_back(size.width).put(1, copied, Style::kLabel);
  out.emplace_back(size.width);
  std::string_view rest = next.command;
  while (!rest.empty()) {
    const auto line = prefix_of_width(rest.substr(0, rest.find('\n')), size.width);
    out.emplace_back(size.width).put(0, line, Style::kGood);
    rest.remove_prefix(line.size());
    if (rest.starts_with('\n')) rest.remove_prefix(1);
  }
  out.emplace_back(size.width);
  if (!next.where.empty() && next.where != "Run")
    add_lines(out, size, 1, next.where + ".", Style::kPlain);
  else if (!next.host.empty())
    out.emplace_back(size.width).put(1, "Run it on " + next.host + ".");
  if (!next.touches.empty()) add_lines(out, size, 1, "Effect: " + effect_text(next), Style::kPlain);
  add_then(out, size, next);
}

struct KeyHelp {
  std::string_view key;
  std::string_view ascii;  ///< the key's name without UTF-8
  std::string_view word;   ///< in the last row
  int rank;                ///< those with the highest rank are left out first
  std::string_view about;
};
constexpr std::string_view kClustersKey = "0";
constexpr std::array kKeyTable = std::to_array<KeyHelp>({
    {"↑↓", "jk", "member", 4, "select a row (also j, k, PageUp, PageDown)"},
    {"↵", "Enter", "open", 5, "open the selected member or cluster"},
    {"/", "/", "filter", 6, "filter the rows"},
    {"s", "s", "sort", 7, "sort members by name, state, database size or read latency"},
    {"t", "t", "range", 9, "chart range: 15 min, 1 h, 6 h, 24 h"},
    {"p", "p", "peers", 11, "round-trip times between members"},
    {"i", "i", "incident", 13, "the worst open incident: its cause, next step and timeline"},
    {"m", "m", "maintenance", 12, "maintenance: whether it is safe to stop the next member"},
    {"e", "e", "events", 8, "events of the last 24 hours"},
    {kClustersKey, kClustersKey, "clusters", 10, "all clusters"},
    {"a", "a", "alerts", 2, "alerts and their next steps"},
    {"c", "c", "copy command", 3, "copy the command of the next step"},
    {"?", "?", "keys", 1, "this list"},
    {"q", "q", "quit", 0, "quit"},
});

std::string windows_line(const CurrentValues& current) {
  if (!current.reads.window) return {};
  return fmt::format("Rates, CPU: {}. READ, PEER: {}. FSYNC, COMMIT: {}.",
                     window_text(current.reads.window), window_text(current.read_latency.window),
                     window_text(current.fsync.window));
}

void add_keys(Rows& out, const CurrentValues& current, const Size& size, bool ascii) {
  out.emplace_back(size.width);
  for (const auto& help : kKeyTable) {
    auto& row = out.emplace_back(size.width);
    row.put(1, ascii ? help.ascii : help.key, Style::kStrong);
    row.put(8, help.about);
  }
  out.emplace_back(size.width).put(1, "Esc", Style::kStrong);
  out.back().put(8, "back");
  out.emplace_back(size.width);
  const auto windows = windows_line(current);
  for (const auto* text :
       {current.read_latency.is_median
            ? "READ: p50, FSYNC COMMIT PEER: p99, in ms. LAG: entries. CPU: cores. MEM: GB."
            : "READ FSYNC COMMIT PEER: p99 in ms. LAG: raft entries. CPU: cores. MEM: GB.",
        windows.c_str(),
        "▲: above the limit of a rule. FAIL: requests fail; the chart shows attempts.",
        "top is read-only: it changes nothing in etcd or in the monitor."})
    out.emplace_back(size.width).put(1, text, Style::kLabel);
}

// What is wrong elsewhere: "clusters: 1 critical".
std::string other_clusters(const Scene& scene) {
  std::size_t critical = 0;
  std::size_t warning = 0;
  for (const auto& cluster : scene.clusters) {
    if (cluster.name == scene.cluster.name) continue;
    critical += cluster.tone == Tone::kCritical ? 1 : 0;
    warning += cluster.tone == Tone::kWarning ? 1 : 0;
  }
  if (critical > 0) return fmt::format("clusters: {} critical", critical);
  if (warning > 0) return fmt::format("clusters: {} warning{}", warning, warning == 1 ? "" : "s");
  return "clusters";
}

std::string_view name_of_rows(Page page) {
  if (page == Page::kClusters) return "cluster";
  return page == Page::kAlerts || page == Page::kEvents ? "row" : "member";
}

Row footer(const Scene& scene, const State& state, const Size& size, bool ascii) {
  Row row(size.width);
  if (state.typing_filter) {
    auto at = row.put(1, "filter: ", Style::kLabel);
    at = row.put(at, state.filter + "_", Style::kStrong);
    row.put(at + 3, "Enter: apply  Esc: clear", Style::kLabel);
    return row;
  }
  const auto others = state.page == Page::kClusters ? "clusters" : other_clusters(scene);
  std::vector<KeyHelp> shown(kKeyTable.begin(), kKeyTable.end());
  shown.front().word = name_of_rows(state.page);
  for (auto& help : shown) {
    if (help.key != kClustersKey || scene.clusters.size() < 2) continue;
    help.word = others;
    help.rank = 1;
  }
  const auto key_of = [ascii](const KeyHelp& help) { return ascii ? help.ascii : help.key; };
  const auto total = [&] {
    std::size_t sum = 0;
    for (const auto& help : shown) sum += ctl::display_width(key_of(help)) + help.word.size() + 3;
    return sum;
  };
  while (total() > size.width && shown.size() > 1)
    shown.erase(std::ranges::max_element(shown, {}, &KeyHelp::rank));
  std::size_t at = 1;
  for (const auto& help : shown) {
    at = row.put(at, key_of(help), Style::kStrong) + 1;
    at = row.put(at, help.word,
                 help.word.find(':') == std::string_view::npos ? Style::kLabel : Style::kWarning) +
         2;
  }
  return row;
}

void add_page(Rows& out, const Scene& scene, const State& state, const Size& size,
              std::size_t last) {
  // An empty row, the heading of the list, and its rows.
  const auto list_height = last > out.size() + 2 ? last - out.size() - 2 : 0;
  const auto add_list = [&](auto list) {
    out.emplace_back(size.width);
    append_rows(out, list(scene, state, size, list_height));
  };
  switch (state.page) {
    case Page::kOverview:
      return add_overview(out, scene, state, size, last);
    case Page::kClusters:
      return add_list(&cluster_list);
    case Page::kAlerts:
      return add_list(&alert_list);
    case Page::kEvents:
      return add_list(&event_list);
    case Page::kMember:
      return add_member(out, scene, state, size);
    case Page::kPeers:
      return add_peer_page(out, scene, size);
    case Page::kIncident:
      return append_rows(out, incident_page(scene.cluster, size));
    case Page::kMaintenance:
      return append_rows(out, maintenance_page(scene.cluster, size));
    case Page::kCommand:
      return add_command(out, scene, size);
    case Page::kKeys:
      break;
  }
}

}  // namespace

std::vector<Row> frame(const Scene& scene, const State& state, const Size& given,
                       const FrameOptions& options) {
  const Size size{std::max<std::size_t>(given.width, 20), std::max<std::size_t>(given.height, 3)};
  // The last two rows are empty and the keys.
  const auto last = options.interactive ? size.height - 2 : size.height;
  auto rows = verdict_rows(scene, size);
  if (state.page == Page::kKeys) {
    rows.resize(1, Row(size.width));
    add_keys(rows, scene.cluster.current, size, options.ascii);
  } else {
    // The other pages have their own details.
    if (state.page != Page::kOverview) rows.resize(1, Row(size.width));
    if (state.page == Page::kClusters) {
      rows.front() = fleet_row(scene, size);
      const auto& monitors = scene.cluster.facts.monitors;
      if (!monitors.empty()) rows.emplace_back(size.width).put(1, monitors, Style::kLabel);
    }
    add_page(rows, scene, state, size, last);
  }
  rows.resize(options.interactive ? last : std::min(rows.size(), last), Row(size.width));
  if (options.interactive) {
    rows.emplace_back(size.width);
    rows.push_back(footer(scene, state, size, options.ascii));
  }
  for (std::size_t i = 0; i < rows.size(); ++i) {
    // Colours say how it is now.
    if (scene.age && i > 0) rows[i].restyle(Style::kLabel);
    if (options.ascii) rows[i].to_ascii();
  }
  return rows;
}

}  // namespace etcdmon::top

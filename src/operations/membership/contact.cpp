#include "membership/contact.hpp"

#include <algorithm>
#include <utility>

#include "os/from_chars.hpp"

namespace etcdmon::membership {

namespace {

using namespace std::chrono_literals;

// Messages that a member sent before it ended arrive within this time.
constexpr Duration kLastMessages = 2s;
// Many heartbeats of the leader.
constexpr Duration kSilence = 2s;
// Connections stay open if the host lost its power or its network, or if a full disk stops etcd for
// some seconds.
constexpr Duration kSilenceOfConnected = 10s;
// A cluster may use long heartbeat intervals: meanwhile, the other members have answered as often.
constexpr int kAnswersOfOthers = 3;

// The value of a label: `From="a3"`.
std::string_view label_of(std::string_view labels, std::string_view name) {
  for (auto at = labels.find(name); at != std::string_view::npos; at = labels.find(name, at + 1)) {
    const bool begins = at == 0 || labels[at - 1] == ',' || labels[at - 1] == '{';
    const auto value = labels.substr(at + name.size());
    if (begins && value.starts_with("=\"")) return value.substr(2, value.find('"', 2) - 2);
  }
  return {};
}

struct Sample {
  std::string_view name;
  std::string_view labels;
  double value = 0;
};

std::optional<Sample> parse_sample(std::string_view line) {
  const auto end_of_name = line.find_first_of("{ ");
  if (line.starts_with('#') || end_of_name == std::string_view::npos) return std::nullopt;
  Sample sample{.name = line.substr(0, end_of_name), .labels = {}};
  auto rest = line.substr(end_of_name);
  if (rest.starts_with('{')) {
    const auto end = rest.find('}');
    if (end == std::string_view::npos) return std::nullopt;
    sample.labels = rest.substr(0, end);
    rest.remove_prefix(end + 1);
  }
  rest.remove_prefix(std::min(rest.find_first_not_of(' '), rest.size()));
  const auto parsed = os::from_chars(rest.data(), rest.data() + rest.size(), sample.value);
  if (parsed.ec != std::errc()) return std::nullopt;
  return sample;
}

bool names(std::string_view label, MemberId id) {
  return parse_hex(label) == id.value;
}

}  // namespace

std::optional<PeerReport> parse_peer_report(std::string_view metrics, MemberId from,
                                            MemberId silent) {
  PeerReport report{.from = from};
  bool is_from = false;
  while (!metrics.empty()) {
    const auto line = metrics.substr(0, metrics.find('\n'));
    metrics.remove_prefix(std::min(line.size() + 1, metrics.size()));
    if (!line.starts_with("etcd_")) continue;
    const auto sample = parse_sample(line);
    if (!sample) continue;
    if (sample->name == "etcd_server_id") {
      is_from = is_from || names(label_of(sample->labels, "server_id"), from);
    } else if (sample->name == "etcd_server_is_leader") {
      report.leads = sample->value > 0;
    } else if (sample->name == "etcd_network_active_peers") {
      if (names(label_of(sample->labels, "Remote"), silent)) report.connected = sample->value > 0;
    } else if (sample->name == "etcd_network_peer_received_bytes_total") {
      const auto peer = label_of(sample->labels, "From");
      // "0": heartbeats of connections, which count for no peer.
      if (peer == "0") continue;
      (names(peer, silent) ? report.received : report.received_from_others) += sample->value;
    }
  }
  if (!is_from) return std::nullopt;
  return report;
}

void ContactHistory::add(const std::vector<PeerReport>& reports, SteadyTime at) {
  if (first_ == SteadyTime{}) first_ = at;
  last_ = at;
  for (const auto& report : reports) {
    const auto known = std::ranges::find(reporters_, report.from,
                                         [](const Reporter& each) { return each.last.from; });
    if (known == reporters_.end()) {
      reporters_.push_back({.last = report, .reported_at = at, .silent_since = at});
      continue;
    }
    auto& reporter = *known;
    reporter.reported_at = at;
    const auto before = std::exchange(reporter.last, report);
    if (report.received > before.received) reporter.received_at = at;
    // A new leader has sent no heartbeats before. Counters begin again when a member restarts.
    if (report.received != before.received || report.leads != before.leads) {
      reporter.silent_since = at;
      reporter.others_answered = 0;
    } else if (report.received_from_others > before.received_from_others) {
      ++reporter.others_answered;
    }
  }
}

Contact ContactHistory::contact() const {
  if (!receiver().none()) return Contact::kWorks;
  const auto limit = connected_to().none() ? kSilence : kSilenceOfConnected;
  bool leader_is_silent = false;
  for (const auto& reporter : reporters_) {
    // Its last report is old.
    if (reporter.reported_at != last_) continue;
    if (last_ - reporter.silent_since < limit) return Contact::kUndecided;
    const bool compared = expected_ == 1 || reporter.others_answered >= kAnswersOfOthers;
    leader_is_silent = leader_is_silent || (reporter.last.leads && compared);
  }
  return leader_is_silent ? Contact::kDown : Contact::kUndecided;
}

MemberId ContactHistory::receiver() const {
  const auto found = std::ranges::find_if(reporters_, [this](const Reporter& reporter) {
    return reporter.received_at && *reporter.received_at - first_ >= kLastMessages;
  });
  return found == reporters_.end() ? MemberId{} : found->last.from;
}

MemberId ContactHistory::connected_to() const {
  const auto found = std::ranges::find_if(
      reporters_, [](const Reporter& reporter) { return reporter.last.connected; });
  return found == reporters_.end() ? MemberId{} : found->last.from;
}

bool ContactHistory::has_leader() const {
  return std::ranges::any_of(reporters_,
                             [](const Reporter& reporter) { return reporter.last.leads; });
}

}  // namespace etcdmon::membership

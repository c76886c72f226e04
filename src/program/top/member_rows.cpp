// The members of a cluster, each with its state in one or two words.
#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "top/selection.hpp"
#include "top/source.hpp"
#include "top/values.hpp"

namespace etcdmon::top {

namespace {

using MetricValues = openapi::Map<openapi::Number>;

struct StateWord {
  std::string_view key;
  std::string_view word;
  Tone tone = Tone::kCritical;
};
constexpr std::array kCauseWords = std::to_array<StateWord>({{"refused", "refused"},
                                                             {"timeout", "timeout"},
                                                             {"unreachable", "no route"},
                                                             {"dns", "no DNS"},
                                                             {"reset", "reset"},
                                                             {"goaway", "reset"},
                                                             {"tls", "bad TLS"}});
constexpr std::array kReachWords =
    std::to_array<StateWord>({{"suspect", "suspect", Tone::kWarning},
                              {"hung", "hung"},
                              {"backend_busy", "db busy", Tone::kWarning},
                              {"defragmenting", "defrag", Tone::kNone},
                              {"not_authorised", "denied", Tone::kWarning},
                              {"mis_addressed", "wrong id", Tone::kWarning},
                              {"unstarted", "unstarted", Tone::kWarning},
                              {"unknown", "unknown", Tone::kUnknown}});

// The reach would only show the symptom of these states.
constexpr std::array kStateWords =
    std::to_array<StateWord>({{"starting", "starting", Tone::kWarning},
                              {"out_of_reach", "no path", Tone::kWarning},
                              {"unknown", "unknown", Tone::kUnknown}});

template <std::size_t N>
const StateWord* word_of(const std::array<StateWord, N>& words, std::string_view key) {
  const auto found = std::ranges::find(words, key, &StateWord::key);
  return found == words.end() ? nullptr : &*found;
}

bool is_cut_off(const openapi::ClusterStatus& status, const std::string& name) {
  return std::ranges::count(status.partition.cut_off, name) > 0;
}

void describe_state(const Pages& pages, const openapi::Member& member, const MetricValues& metrics,
                    MemberRow& row) {
  const auto& reach = member.reach;
  const auto& now = pages.status.timestamp;
  const auto& state = member.state;
  // A member may serve for a day over one connection, and then be cut off or unhealthy.
  if (reach != "reachable")
    row.state_since = member.since_seconds;
  else if (state != "serving" && member.state_since && now)
    row.state_since = std::chrono::duration<double>(*now - *member.state_since).count();
  const auto say = [&row](std::string_view word, Tone tone) {
    row.state = word;
    row.tone = tone;
  };
  if (const auto* const known = word_of(kStateWords, state);
      known != nullptr && reach != "mis_addressed")
    return say(known->word, known->tone);
  if (reach == "unreachable") {
    const auto* const cause = word_of(kCauseWords, member.cause);
    return say(cause == nullptr ? "down" : cause->word, Tone::kCritical);
  }
  if (const auto* const known = word_of(kReachWords, reach)) return say(known->word, known->tone);
  if (is_cut_off(pages.status, row.name)) return say("cut off", Tone::kWarning);
  if (pages.status.has_leader == false) {
    // The time is that of its state, not that of the lost leader.
    row.state_since.reset();
    return say("no leader", Tone::kWarning);
  }
  if (state == "slow" || state == "failing") return say(state, Tone::kWarning);
  if (member.healthy == false) return say("unhealthy", Tone::kWarning);
  const auto started = metrics["process_start_time_seconds"];
  row.state_since = member.since_seconds;
  if (!started || !now) return say("reachable", Tone::kGood);
  const std::chrono::duration<double> since_epoch = now->time_since_epoch();
  row.state_since = since_epoch.count() - *started;
  say("up", Tone::kGood);
}

MemberValues values_of(const openapi::Member& member, const MetricValues& metrics, bool down,
                       const char* read_latency) {
  MemberValues out{.db_size = member.db_size, .db_quota = member.db_quota};
  // What was measured before the member went down is not its state.
  if (down) return out;
  out.lag = member.lag;
  out.read = metrics[read_latency];
  out.fsync = metrics["wal_fsync_p99_seconds"];
  out.commit = metrics["backend_commit_p99_seconds"];
  out.peer = metrics["peer_rtt_p99_seconds"];
  out.cpu = metrics["cpu_cores"];
  out.memory = metrics["resident_memory_bytes"];
  return out;
}

std::map<std::string, Tone, std::less<>> exceeded_limits(const openapi::MetricLimits& limits,
                                                         const MetricValues& metrics) {
  std::map<std::string, Tone, std::less<>> out;
  for (const auto& limit : limits.limits) {
    const auto& metric = limit.metric;
    const auto& share_of = limit.share_of;
    const auto value = metrics[metric];
    const auto& above = limit.above;
    const auto whole = share_of.empty() ? std::optional(1.0) : metrics[share_of];
    if (!value || !above || !whole || *value <= *above * *whole) continue;
    const auto tone = tone_of_severity(limit.severity);
    auto& worst = out.try_emplace(metric, tone).first->second;
    if (rank_of_tone(tone) < rank_of_tone(worst)) worst = tone;
  }
  return out;
}

std::vector<std::pair<std::string, std::string>> details_of(const openapi::Member& member,
                                                            const MetricValues& metrics) {
  std::vector<std::pair<std::string, std::string>> out;
  const auto add = [&out](const char* name, std::string text) {
    out.emplace_back(name, text.empty() ? std::string(kUnknownValue) : std::move(text));
  };
  const auto count = [](std::optional<double> number) {
    return number ? fmt::format("{:.0f}", *number) : std::string();
  };
  add("endpoint", member.endpoint);
  add("client URLs", fmt::to_string(fmt::join(member.client_urls, " ")));
  add("peer URLs", fmt::to_string(fmt::join(member.peer_urls, " ")));
  add("reason", member.reason);
  add("last error", member.last_error);
  add("raft term", count(member.raft_term));
  add("raft index", count(member.raft_index));
  add("applied index", count(member.raft_applied_index));
  add("revision", count(member.revision));
  add("database", fmt::format("{}, {} in use, quota {}", size_text(member.db_size),
                              size_text(member.db_size_in_use), size_text(member.db_quota)));
  add("restarts", fmt::format("{} in 15 min", count(member.restarts_15m)));
  add("keys", count(metrics["keys"]));
  add("watchers", count(metrics["watchers"]));
  add("leases", count(metrics["leases"]));
  add("open files", count(metrics["open_fds"]));
  for (const auto& certificate : member.certificates)
    add("certificate",
        fmt::format("{}, {} days left", certificate.where, count(certificate.days_left)));
  return out;
}

const MetricValues& metrics_of(const Pages& pages, const std::string& id) {
  static const MetricValues kNone;
  for (const auto& member : pages.metrics.members) {
    if (member.id_hex == id) return member.metrics;
  }
  return kNone;
}

}  // namespace

bool is_down(const openapi::Member& member) {
  return member.state == "down";
}

const char* read_latency_metric(const openapi::CurrentMetrics& current) {
  const bool has_only_median =
      !current.totals["probe_read_p99_seconds"] && current.totals["probe_read_p50_seconds"];
  return has_only_median ? "probe_read_p50_seconds" : "probe_read_p99_seconds";
}

std::vector<MemberRow> member_rows(const Pages& pages) {
  std::vector<MemberRow> out;
  for (const auto& member : pages.members.members) {
    MemberRow row{.id = member.id_hex,
                  .name = member.name,
                  .role = member.role,
                  .version = member.version,
                  .down = is_down(member) || member.responds == false};
    const auto& metrics = metrics_of(pages, row.id);
    describe_state(pages, member, metrics, row);
    row.values = values_of(member, metrics, row.down, read_latency_metric(pages.metrics));
    if (!row.down) row.above_limit = exceeded_limits(pages.limits, metrics);
    row.details = details_of(member, metrics);
    // Nothing is known of a member that has not answered yet.
    if (row.id.empty()) row.id = row.name;
    out.push_back(std::move(row));
  }
  std::ranges::stable_sort(out, [](const MemberRow& a, const MemberRow& b) {
    return is_before_by_name(a.name, b.name);
  });
  return out;
}

}  // namespace etcdmon::top

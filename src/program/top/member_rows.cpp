// The members of a cluster, each with its state in one or two words.
#include <algorithm>
#include <array>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "top/source.hpp"
#include "top/values.hpp"

namespace etcdmon::top {

namespace {

using MetricValues = openapi::Map<openapi::Number>;

struct ShortWord {
  std::string_view key;
  std::string_view word;
};
constexpr std::array kCauseWords = std::to_array<ShortWord>({{"refused", "refused"},
                                                             {"timeout", "timeout"},
                                                             {"unreachable", "no route"},
                                                             {"dns", "no DNS"},
                                                             {"reset", "reset"},
                                                             {"goaway", "reset"},
                                                             {"tls", "bad TLS"}});
// The other states are shown by their names.
constexpr std::array kStateWords = std::to_array<ShortWord>({{"", "unknown"},
                                                             {"out_of_reach", "no path"},
                                                             {"backend_busy", "db busy"},
                                                             {"defragmenting", "defrag"},
                                                             {"not_authorised", "denied"},
                                                             {"mis_addressed", "wrong id"},
                                                             {"cut_off", "cut off"},
                                                             {"no_leader", "no leader"},
                                                             {"over_quota", "over quota"}});

std::string short_word(std::span<const ShortWord> words, std::string_view key,
                       std::string_view otherwise) {
  const auto found = std::ranges::find(words, key, &ShortWord::key);
  return std::string(found == words.end() ? otherwise : found->word);
}

std::string state_word(const openapi::Member& member) {
  const auto& state = member.display.state;
  return state == "unreachable" ? short_word(kCauseWords, member.cause, state)
                                : short_word(kStateWords, state, state);
}

// A member's notice, such as a defragmentation, is not a fault.
Tone tone_of_member(const openapi::MemberDisplay& display) {
  const auto tone = model::parse_tone(display.tone);
  return tone == model::Tone::kNotice ? Tone::kNone : tone_of(tone);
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

std::map<std::string, Tone, std::less<>> limit_marks(const openapi::Member& member,
                                                     const openapi::MemberMetrics& measured) {
  std::map<std::string, Tone, std::less<>> out;
  for (const auto& limit : measured.exceeded_limits)
    out.emplace(limit.metric, tone_of_severity(limit.severity));
  if (const auto& lag = member.display.lag_severity; !lag.empty())
    out.emplace("lag", tone_of_severity(lag));
  return out;
}

std::vector<std::pair<std::string, std::string>> details_of(const openapi::Member& member,
                                                            const MetricValues& metrics,
                                                            WallTime now) {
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
  if (const auto& headline = member.display.headline) add("alert", headline_at(headline, now).text);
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

const openapi::MemberMetrics& metrics_of(const Pages& pages, const std::string& id) {
  static const openapi::MemberMetrics kNone{};
  for (const auto& member : pages.metrics.members) {
    if (member.id_hex == id) return member;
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
                  .tone = tone_of_member(member.display),
                  .state = state_word(member),
                  .state_since = member.display.since_seconds,
                  .down = is_down(member) || member.responds == false};
    const auto& measured = metrics_of(pages, row.id);
    const auto& metrics = measured.metrics;
    row.values = values_of(member, metrics, row.down, read_latency_metric(pages.metrics));
    if (!row.down) row.above_limit = limit_marks(member, measured);
    row.details = details_of(member, metrics, pages.status.timestamp.value_or(WallTime{}));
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

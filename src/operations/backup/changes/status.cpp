#include "backup/changes/status.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <stdexcept>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/printable_text.hpp"
#include "base/rfc3339.hpp"
#include "base/units.hpp"

namespace etcdmon::backup {

namespace {

using nlohmann::json;

constexpr std::array<std::string_view, 6> kCaptureStates{
    "off", "starting", "capturing", "catching_up", "awaiting_backup", "stalled"};
constexpr std::array<std::string_view, 3> kBackupNeeds{"none", "base", "room"};
// A report must fit into one line of 64 KiB.
constexpr std::size_t kMaxListed = 50;
constexpr std::size_t kMaxProofDetail = 500;

// Each backup has the proof of the changes between the previous one and itself.
void add_proof(CoveredTime& covered, const Stretch& stretch) {
  using enum ChangeProof::State;
  auto reached = covered.first_revision;
  std::string why;
  for (const auto& backup : stretch.backups) {
    const auto& proof = backup.verification.changes;
    if (backup.revision <= covered.first_revision) continue;
    if (proof.has_failed()) {
      covered.proof = "failed";
      covered.proof_detail = fmt::format("revisions {} to {}: {}", proof.first, proof.last,
                                         proof.why.substr(0, kMaxProofDetail));
      return;
    }
    if (proof.state == kProven && proof.first <= reached + 1) {
      reached = proof.last;
      covered.proven_until = backup.taken_at;
      why.clear();
    } else if (why.empty() && proof.state == kNotProven) {
      why = proof.why.substr(0, kMaxProofDetail);
    }
  }
  if (why.empty() && !covered.proven_until) {
    why = stretch.segments.back().name.is_encrypted ? "the changes are encrypted"
                                                    : "no later backup has been verified yet";
  }
  covered.proof = why.empty() ? "proven" : "not_proven";
  covered.proof_detail = why;
}

// Adds the parts of `whole` between its late spans.
void add_covered(ChangeLogStatus& status, CoveredTime whole, const std::vector<LateSpan>& spans) {
  for (auto late : spans) {
    late.from = std::max(late.from, whole.from);
    late.until = std::min(late.until, whole.until);
    if (late.from >= late.until || late.last_revision <= whole.first_revision) continue;
    late.after_revision = std::max(late.after_revision, whole.first_revision);
    auto& before = status.covered.emplace_back(whole);
    before.until = late.from;
    before.last_revision = late.after_revision;
    whole.from = late.until;
    whole.first_revision = late.last_revision;
    status.late.push_back(late);
  }
  status.covered.push_back(std::move(whole));
}

// Over all stored changes, without the gaps. A young log says little, unless it fills its room.
std::optional<std::int64_t> bytes_per_day(const Coverage& coverage, std::uint64_t room) {
  using namespace std::chrono_literals;
  Duration span{0};
  std::uint64_t bytes = coverage.bytes;
  for (const auto& stretch : coverage.stretches) {
    // When its changes began is unknown.
    const auto& first = stretch.segments.front();
    bytes -= first.bytes;
    span += std::max(Duration(0), stretch.until - first.name.until);
  }
  if (span < 1s || (span < 6h && coverage.bytes < room / 2)) return std::nullopt;
  return std::llround(static_cast<double>(bytes) * (std::chrono::duration<double>(24h) / span));
}

// From the oldest covered time to the newest.
std::optional<Duration> reach_of(const ChangeLogStatus& status) {
  if (status.covered.empty()) return std::nullopt;
  return std::max(Duration(0), status.covered.back().until - status.covered.front().from);
}

template <class T>
std::span<const T> newest_of(const std::vector<T>& all) {
  return std::span(all).last(std::min(all.size(), kMaxListed));
}

json optional_json(const std::string& text) {
  return text.empty() ? json() : json(text);
}
json optional_json(const std::optional<std::int64_t>& number) {
  return number ? json(*number) : json();
}
json optional_json(const std::optional<WallTime>& time) {
  return time ? json(to_rfc3339(*time)) : json();
}
json optional_json(const std::optional<Duration>& time) {
  return time ? json(std::chrono::duration<double>(*time).count()) : json();
}

json gap_json(const ChangeGap& gap, bool is_open) {
  return {{"from", to_rfc3339(gap.from)},
          {"until", is_open ? json() : json(to_rfc3339(gap.until))},
          {"after_revision", gap.after_revision},
          {"why", gap.why}};
}

json status_json(const ChangeLogStatus& status) {
  auto covered = json::array();
  for (const auto& each : newest_of(status.covered)) {
    covered.push_back({{"from", to_rfc3339(each.from)},
                       {"until", to_rfc3339(each.until)},
                       {"first_revision", each.first_revision},
                       {"last_revision", each.last_revision},
                       {"backup", each.backup},
                       {"proof", each.proof},
                       {"proven_until", optional_json(each.proven_until)},
                       {"proof_detail", optional_json(each.proof_detail)}});
  }
  auto gaps = json::array();
  for (const auto& gap : newest_of(status.gaps)) gaps.push_back(gap_json(gap, false));
  if (status.open_gap) gaps.push_back(gap_json(*status.open_gap, true));
  auto late = json::array();
  for (const auto& each : newest_of(status.late)) {
    late.push_back({{"from", to_rfc3339(each.from)},
                    {"until", to_rfc3339(each.until)},
                    {"after_revision", each.after_revision},
                    {"last_revision", each.last_revision}});
  }
  auto others = json::array();
  for (const auto& each : newest_of(status.other_clusters)) {
    others.push_back({{"cluster_id", each.id},
                      {"until", to_rfc3339(each.until)},
                      {"newest_backup", optional_json(each.newest_backup)}});
  }
  const auto shortfall = shortfall_of(status);
  return {{"state", status.state ? json(name_of(*status.state)) : json()},
          {"why", optional_json(status.why)},
          {"member", optional_json(status.member)},
          {"revision", optional_json(status.revision)},
          {"stored_revision", optional_json(status.stored_revision)},
          {"lag_revisions", optional_json(status.lag_revisions)},
          {"lag_seconds", optional_json(status.lag)},
          {"covered", covered},
          {"gaps", gaps},
          {"late", late},
          {"other_clusters", others},
          {"reach_seconds", optional_json(reach_of(status))},
          {"bytes_per_day", optional_json(status.bytes_per_day)},
          {"room_seconds", shortfall ? optional_json(std::optional(shortfall->lasts)) : json()},
          {"needed_bytes", shortfall ? json(shortfall->needed_bytes) : json()},
          {"segments", status.segments},
          {"bytes", status.bytes},
          {"max_bytes", status.max_bytes},
          {"keep_seconds", std::chrono::duration<double>(status.keep_for).count()},
          {"encrypted", status.is_encrypted}};
}

// These throw, as the JSON library does.

template <class T>
std::optional<T> optional_in(const json& object, const char* key) {
  const auto& value = object.at(key);
  return value.is_null() ? std::nullopt : std::optional(value.get<T>());
}

std::optional<WallTime> optional_time_in(const json& object, const char* key) {
  const auto text = optional_in<std::string>(object, key);
  if (!text) return std::nullopt;
  const auto time = parse_rfc3339(*text);
  if (!time) throw std::invalid_argument(time.error().message);
  return *time;
}

template <class Enum, std::size_t Size>
Enum enumerator_named(const std::array<std::string_view, Size>& names, const std::string& name) {
  const auto index = static_cast<std::size_t>(std::ranges::find(names, name) - names.begin());
  if (index == Size) throw std::invalid_argument("unknown value " + name);
  return static_cast<Enum>(index);
}

void read_late_and_others(const json& value, ChangeLogStatus& status) {
  for (const auto& each : value.at("late")) {
    status.late.push_back({.from = optional_time_in(each, "from").value(),
                           .until = optional_time_in(each, "until").value(),
                           .after_revision = each.at("after_revision").get<std::int64_t>(),
                           .last_revision = each.at("last_revision").get<std::int64_t>()});
  }
  for (const auto& each : value.at("other_clusters")) {
    status.other_clusters.push_back(
        {.id = each.at("cluster_id").get<std::string>(),
         .until = optional_time_in(each, "until").value(),
         .newest_backup = optional_in<std::string>(each, "newest_backup").value_or("")});
  }
}

ChangeLogStatus status_in(const json& value) {
  const std::chrono::duration<double> keep_for(value.at("keep_seconds").get<double>());
  ChangeLogStatus status{.why = optional_in<std::string>(value, "why").value_or(""),
                         .member = optional_in<std::string>(value, "member").value_or(""),
                         .revision = optional_in<std::int64_t>(value, "revision"),
                         .stored_revision = optional_in<std::int64_t>(value, "stored_revision"),
                         .segments = value.at("segments").get<std::uint64_t>(),
                         .bytes = value.at("bytes").get<std::uint64_t>(),
                         .max_bytes = value.at("max_bytes").get<std::uint64_t>(),
                         .keep_for = std::chrono::round<std::chrono::milliseconds>(keep_for),
                         .is_encrypted = value.at("encrypted").get<bool>()};
  if (const auto state = optional_in<std::string>(value, "state"))
    status.state = enumerator_named<CaptureState>(kCaptureStates, *state);
  for (const auto& each : value.at("covered")) {
    status.covered.push_back(
        {.from = optional_time_in(each, "from").value(),
         .until = optional_time_in(each, "until").value(),
         .first_revision = each.at("first_revision").get<std::int64_t>(),
         .last_revision = each.at("last_revision").get<std::int64_t>(),
         .backup = each.at("backup").get<std::string>(),
         .proof = each.at("proof").get<std::string>(),
         .proven_until = optional_time_in(each, "proven_until"),
         .proof_detail = optional_in<std::string>(each, "proof_detail").value_or("")});
  }
  for (const auto& each : value.at("gaps")) {
    const auto until = optional_time_in(each, "until");
    const ChangeGap gap{.from = optional_time_in(each, "from").value(),
                        .until = until.value_or(WallTime()),
                        .after_revision = each.at("after_revision").get<std::int64_t>(),
                        .why = each.at("why").get<std::string>()};
    if (until) {
      status.gaps.push_back(gap);
    } else {
      status.open_gap = gap;
    }
  }
  status.bytes_per_day = optional_in<std::int64_t>(value, "bytes_per_day");
  read_late_and_others(value, status);
  return status;
}

CaptureReport report_in(const json& value) {
  return {.log = status_in(value),
          .need = enumerator_named<BackupNeed>(kBackupNeeds, value.at("needs_backup")),
          .base_revision = optional_in<std::int64_t>(value, "base_revision"),
          .stored_until = optional_time_in(value, "stored_until"),
          .listed_at = optional_time_in(value, "listed_at").value(),
          .basis = parse_backlog_basis(value.at("basis").get<std::string>()).value(),
          .has_unsaved = value.at("unsaved").get<bool>(),
          .lacks_cluster = value.at("lacks_cluster").get<bool>(),
          .is_refused = value.at("refused").get<bool>(),
          .lost_revision = value.at("lost_revision").get<std::int64_t>(),
          .listing = value.at("listing").get<std::string>()};
}

template <class T>
Result<T> parse_with(T (*read)(const json&), std::string_view text) {
  try {
    return read(json::parse(text));
  } catch (const std::exception& failure) {
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("invalid state of the change log: {}", failure.what())};
  }
}

std::string one_line(const json& value) {
  return value.dump(-1, ' ', false, json::error_handler_t::replace);
}

std::string proof_text(const CoveredTime& covered) {
  if (covered.proof == "failed") return "PROOF FAILED for " + covered.proof_detail;
  auto proven =
      covered.proven_until
          ? "proven until " +
                to_rfc3339(std::chrono::floor<std::chrono::seconds>(*covered.proven_until))
          : std::string();
  if (covered.proof_detail.empty()) return proven;
  return fmt::format("{}{}not proven: {}", proven, proven.empty() ? "" : "; then ",
                     covered.proof_detail);
}

// In the order of their times, which are exact, so that `--at` accepts them.
std::string period_lines(const ChangeLogStatus& status) {
  std::string text;
  auto gap = status.gaps.begin();
  auto late = status.late.begin();
  for (const auto& covered : status.covered) {
    text += fmt::format("  covered  {} to {}, revisions {} to {}; {}\n", to_rfc3339(covered.from),
                        to_rfc3339(covered.until), covered.first_revision, covered.last_revision,
                        proof_text(covered));
    if (late != status.late.end() && late->from == covered.until) {
      text += fmt::format(
          "  LATE     {} to {}, revisions {} to {}: stored without their times, so use --rev\n",
          to_rfc3339(late->from), to_rfc3339(late->until), late->after_revision + 1,
          late->last_revision);
      ++late;
    } else if (gap != status.gaps.end() && gap->from == covered.until) {
      text += fmt::format("  GAP      {} to {}: {}\n", to_rfc3339(gap->from),
                          to_rfc3339(gap->until), gap->why);
      ++gap;
    }
  }
  if (const auto& open = status.open_gap)
    text +=
        fmt::format("  GAP      {} to the next backup: {}\n", to_rfc3339(open->from), open->why);
  if (status.covered.empty()) text += "  No time is covered: no backup precedes these changes.\n";
  return text;
}

}  // namespace

std::string_view name_of(CaptureState state) {
  return kCaptureStates.at(static_cast<std::size_t>(state));
}

ChangeLogStatus status_of(const Coverage& coverage, std::span<const BackupRecord> backups,
                          const ChangeLogSettings& settings) {
  ChangeLogStatus status{.gaps = coverage.gaps,
                         .open_gap = coverage.open_gap,
                         .bytes = coverage.bytes,
                         .max_bytes = room_for_changes(settings, backups),
                         .keep_for = settings.keep_for};
  for (const auto& stretch : coverage.stretches) {
    status.segments += stretch.segments.size();
    status.stored_revision = stretch.last;
    status.is_encrypted = stretch.segments.back().name.is_encrypted;
    if (!stretch.is_restorable()) continue;
    CoveredTime whole{.from = stretch.from(),
                      .until = stretch.until,
                      .first_revision = stretch.backups.front().revision,
                      .last_revision = stretch.last,
                      .backup = stretch.backups.front().name};
    add_proof(whole, stretch);
    add_covered(status, std::move(whole), stretch.late);
  }
  status.bytes_per_day = bytes_per_day(coverage, status.max_bytes);
  return status;
}

std::vector<OtherCluster> other_clusters_in(const Catalogue& catalogue) {
  std::vector<OtherCluster> others;
  for (const auto& history : catalogue.histories()) {
    if (history.is_foreign || !catalogue.require_one_cluster())
      others.push_back({to_hex(history.ids.back()), history.until, history.newest_backup});
  }
  return others;
}

std::vector<CoveredTime> stored_stretches(const ChangeLogStatus& status) {
  std::vector<CoveredTime> whole;
  for (const auto& part : status.covered) {
    const bool continues =
        !whole.empty() && std::ranges::any_of(status.late, [&](const LateSpan& late) {
          return late.from == whole.back().until && late.until == part.from;
        });
    if (!continues) whole.push_back(part);
    whole.back().until = part.until;
    whole.back().last_revision = part.last_revision;
  }
  return whole;
}

std::optional<Shortfall> shortfall_of(const ChangeLogStatus& status) {
  using Days = std::chrono::duration<double, std::chrono::days::period>;
  if (!status.bytes_per_day || status.state == CaptureState::kOff) return std::nullopt;
  const auto rate = static_cast<double>(*status.bytes_per_day);
  const auto wanted = rate * Days(status.keep_for).count();
  const auto room = static_cast<double>(status.max_bytes);
  if (wanted <= room || reach_of(status) >= status.keep_for) return std::nullopt;
  // Up to a quarter of the room is deleted at once. Two digits keep the advice steady.
  const auto needed = wanted * 4 / 3;
  const auto step = std::max(1e6, std::pow(10, std::floor(std::log10(needed)) - 1));
  return Shortfall{.lasts = std::chrono::duration_cast<std::chrono::seconds>(Days(room / rate)),
                   .needed_bytes = static_cast<std::uint64_t>(std::ceil(needed / step) * step)};
}

std::string describe_remedy(const ChangeLogStatus& status, const Shortfall& shortfall) {
  return fmt::format(
      "The log grows by {} a day. To keep {}, set `backup.changes.max_size` to {}MB, and provide "
      "that much space.",
      human_bytes(static_cast<std::uint64_t>(status.bytes_per_day.value_or(0))),
      human_duration(status.keep_for), shortfall.needed_bytes / 1'000'000);
}

void set_off(ChangeLogStatus& status, const BackupSettings& settings) {
  status.state = CaptureState::kOff;
  status.why =
      !settings.is_configured() ? "backups are not configured"
      : settings.changes.enabled.has_value()
          ? "`backup.changes.enabled` is false"
          : "`backup.on_deletion.enabled` is false, and `backup.changes.enabled` is not set";
}

std::string to_json_text(const ChangeLogStatus& status) {
  return one_line(status_json(status));
}

std::string to_json_text(const CaptureReport& report) {
  auto value = status_json(report.log);
  value["needs_backup"] = kBackupNeeds.at(static_cast<std::size_t>(report.need));
  value["base_revision"] = optional_json(report.base_revision);
  value["stored_until"] = optional_json(report.stored_until);
  value["listed_at"] = to_rfc3339(report.listed_at);
  value["basis"] = to_string(report.basis);
  value["unsaved"] = report.has_unsaved;
  value["listing"] = report.listing;
  value["lacks_cluster"] = report.lacks_cluster;
  value["refused"] = report.is_refused;
  value["lost_revision"] = report.lost_revision;
  return one_line(value);
}

Result<ChangeLogStatus> parse_change_log_status(std::string_view text) {
  return parse_with(&status_in, text);
}

Result<CaptureReport> parse_capture_report(std::string_view text) {
  return parse_with(&report_in, text);
}

std::string to_text(const ChangeLogStatus& status) {
  std::string text;
  for (const auto& other : status.other_clusters) {
    text += fmt::format(
        "WARNING: this folder is shared by two clusters. One of them, with the ID {}, {}.\n",
        other.id,
        other.newest_backup.empty() ? "has no backup yet" : "last stored " + other.newest_backup);
  }
  if (status.state == CaptureState::kStalled) {
    text += fmt::format("WARNING: the change log has stalled: {}.\n", printable_line(status.why));
  } else if (!status.why.empty() && status.state != CaptureState::kOff) {
    return text + fmt::format("Change log: {}\n", status.why);
  }
  if (status.segments == 0) return text;
  text += fmt::format(
      "Change log{}: {} file{}, {} of at most {}; spans {} of at most {}\n",
      status.state == CaptureState::kOff ? " (now off)" : "",
      human_number(static_cast<double>(status.segments)), status.segments == 1 ? "" : "s",
      human_bytes(status.bytes), human_bytes(status.max_bytes),
      human_duration(reach_of(status).value_or(Duration(0))), human_duration(status.keep_for));
  if (const auto shortfall = shortfall_of(status)) {
    text += fmt::format("  The room lasts for only about {}. {}\n",
                        human_duration(shortfall->lasts), describe_remedy(status, *shortfall));
  }
  return text + period_lines(status);
}

}  // namespace etcdmon::backup

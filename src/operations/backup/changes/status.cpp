#include "backup/changes/status.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <iterator>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/printable_text.hpp"
#include "base/rfc3339.hpp"
#include "base/stored_codecs.hpp"
#include "base/units.hpp"

namespace etcdmon::backup {

namespace {

using stored::kRfc3339;
using stored::kTextOrNull;

constexpr std::array<std::string_view, 6> kCaptureStates{
    "off", "starting", "capturing", "catching_up", "awaiting_backup", "stalled"};
constexpr std::array<std::string_view, 3> kBackupNeeds{"none", "base", "room"};
// A report must fit into one line of 64 KiB.
constexpr std::size_t kMaxListed = 50;
constexpr std::size_t kMaxProofDetail = 500;
// Each restart of the monitor leaves a shorter one.
constexpr std::chrono::seconds kShortestListedLateSpan{10};
constexpr const char* kNotVerifiedYet = "no later backup has been verified yet";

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
    why = stretch.segments.back().name.is_encrypted ? "the changes are encrypted" : kNotVerifiedYet;
  }
  covered.proof = why.empty() ? "proven" : "not_proven";
  covered.proof_detail = why;
}

// The proof of a stretch may end before one of its parts begins.
void limit_proof(CoveredTime& part) {
  if (!part.proven_until || *part.proven_until >= part.from) return;
  part.proven_until.reset();
  if (part.proof != "proven") return;
  part.proof = "not_proven";
  part.proof_detail = kNotVerifiedYet;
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
    limit_proof(whole);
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
std::vector<T> newest_of(const std::vector<T>& all) {
  const auto newest = std::span(all).last(std::min(all.size(), kMaxListed));
  return {newest.begin(), newest.end()};
}

struct ChangeLogFormat {
  using Json = nlohmann::json;

  template <class T>
  static constexpr stored::Codec<std::vector<T>, std::vector<T>> kNewest{
      newest_of<T>, [](const std::vector<T>& all) { return all; }};
  static constexpr stored::Codec<BacklogBasis, std::string> kBasis{
      [](const BacklogBasis& basis) { return to_string(basis); },
      [](const std::string& text) { return parse_backlog_basis(text).value(); }};

  // The open gap is listed after the others, without an end.
  struct ListedGap {
    ChangeGap gap{};
    std::optional<WallTime> until{};
  };

  static void fields(ListedGap& listed, auto& field) {
    field("from", listed.gap.from, kRfc3339);
    field("until", listed.until, kRfc3339);
    field("after_revision", listed.gap.after_revision);
    field("why", listed.gap.why);
  }

  static void gaps_field(ChangeLogStatus& status, auto& field) {
    std::vector<ListedGap> gaps;
    for (const auto& gap : newest_of(status.gaps)) gaps.push_back({gap, gap.until});
    if (status.open_gap) gaps.push_back({*status.open_gap, std::nullopt});
    field("gaps", gaps);
    field.when_read([&](const Json& /*saved*/) {
      for (auto& [gap, until] : gaps) {
        gap.until = until.value_or(WallTime());
        if (until)
          status.gaps.push_back(gap);
        else
          status.open_gap = gap;
      }
    });
  }

  static void fields(CoveredTime& covered, auto& field) {
    field("from", covered.from, kRfc3339);
    field("until", covered.until, kRfc3339);
    field("first_revision", covered.first_revision);
    field("last_revision", covered.last_revision);
    field("backup", covered.backup);
    field("proof", covered.proof);
    field("proven_until", covered.proven_until, kRfc3339);
    field("proof_detail", covered.proof_detail, kTextOrNull);
  }

  static void fields(LateSpan& late, auto& field) {
    field("from", late.from, kRfc3339);
    field("until", late.until, kRfc3339);
    field("after_revision", late.after_revision);
    field("last_revision", late.last_revision);
  }

  static void fields(OtherCluster& other, auto& field) {
    field("cluster_id", other.id);
    field("until", other.until, kRfc3339);
    field("newest_backup", other.newest_backup, kTextOrNull);
  }

  static void fields(ChangeLogStatus& status, auto& field) {
    field("state", status.state, stored::Names<CaptureState>{kCaptureStates});
    field("why", status.why, kTextOrNull);
    field("member", status.member, kTextOrNull);
    field("revision", status.revision);
    field("stored_revision", status.stored_revision);
    field("covered", status.covered, kNewest<CoveredTime>);
    gaps_field(status, field);
    field("late", status.late, kNewest<LateSpan>);
    field("other_clusters", status.other_clusters, kNewest<OtherCluster>);
    field("bytes_per_day", status.bytes_per_day);
    field("segments", status.segments);
    field("bytes", status.bytes);
    field("max_bytes", status.max_bytes);
    field("keep_seconds", status.keep_for, stored::kSeconds);
    field.when_read([&](const Json& /*saved*/) {
      status.keep_for = std::chrono::round<std::chrono::milliseconds>(status.keep_for);
    });
    field("encrypted", status.is_encrypted);
    field.derived("lag_revisions", status.lag_revisions);
    field.derived("lag_seconds", status.lag, stored::kSeconds);
    field.derived("reach_seconds", reach_of(status), stored::kSeconds);
    const auto shortfall = shortfall_of(status);
    field.derived("room_seconds",
                  shortfall ? Json(stored::kSeconds.encode(shortfall->lasts)) : Json());
    field.derived("needed_bytes", shortfall ? Json(shortfall->needed_bytes) : Json());
  }

  static void fields(CaptureReport& report, auto& field) {
    fields(report.log, field);
    field("needs_backup", report.need, stored::Names<BackupNeed>{kBackupNeeds});
    field("base_revision", report.base_revision);
    field("stored_until", report.stored_until, kRfc3339);
    field("listed_at", report.listed_at, kRfc3339);
    field("basis", report.basis, kBasis);
    field("unsaved", report.has_unsaved);
    field("listing", report.listing);
    field("lacks_cluster", report.lacks_cluster);
    field("refused", report.is_refused);
    field("lost_revision", report.lost_revision);
  }
};

template <class T>
Result<T> parse_state(std::string_view text) {
  return stored::parse<ChangeLogFormat, T>(
      text, {ErrorCode::kInvalidArgument, "invalid state of the change log: "});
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
  for (auto part = status.covered.begin(); part != status.covered.end(); ++part) {
    auto covered = *part;
    while (late != status.late.end() && late->from == covered.until &&
           late->until - late->from < kShortestListedLateSpan &&
           std::next(part) != status.covered.end()) {
      ++late;
      ++part;
      covered.until = part->until;
      covered.last_revision = part->last_revision;
    }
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

std::int64_t last_revision_from(const BackupRecord& backup, const ChangeLogStatus& status) {
  auto last = backup.revision;
  for (const auto& each : stored_stretches(status)) {
    // Revisions repeat after a loss, so only the time tells which stretch has the backup.
    const bool has_it = each.backup == backup.name ||
                        (each.from <= backup.taken_at && backup.taken_at <= each.until);
    if (has_it && each.proof != "failed") last = std::max(last, each.last_revision);
  }
  return last;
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
  return stored::to_text<ChangeLogFormat>(status);
}

std::string to_json_text(const CaptureReport& report) {
  return stored::to_text<ChangeLogFormat>(report);
}

Result<ChangeLogStatus> parse_change_log_status(std::string_view text) {
  return parse_state<ChangeLogStatus>(text);
}

Result<CaptureReport> parse_capture_report(std::string_view text) {
  return parse_state<CaptureReport>(text);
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

#include "model/diagnosis.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace etcdmon::model {

namespace {

// In the order of CauseKind.
constexpr auto kCauses = std::to_array<std::string_view>({
    "",         "backup",  "benchmark",  "certificate",     "change",      "clock",
    "monitor",  "quota",   "compaction", "defragmentation", "large_reads", "load",
    "snapshot", "watcher", "cpu",        "memory",          "network",     "data",
    "database", "disk",    "disk_full",  "member",          "member_down", "leader",
    "alert",    "anomaly", "errors",     "latency",         "other",
});
static_assert(kCauses.size() == static_cast<std::size_t>(CauseKind::kOther) + 1);

constexpr auto kCertainties = std::to_array<std::string_view>({"possible", "likely", "certain"});

}  // namespace

std::string_view name_of(CauseKind kind) {
  return kCauses.at(static_cast<std::size_t>(kind));
}

CauseKind parse_cause_kind(std::string_view name) {
  const auto* const row = std::ranges::find(kCauses, name);
  return row == kCauses.end() ? CauseKind::kUnknown : static_cast<CauseKind>(row - kCauses.begin());
}

bool is_symptom(CauseKind kind) {
  return kind == CauseKind::kUnknown || kind >= CauseKind::kLeader;
}

bool CauseKey::agrees_with(const CauseKey& other) const {
  return kind == other.kind &&
         (std::ranges::includes(members, other.members) ||
          std::ranges::includes(other.members, members)) &&
         (culprit.starts_with(other.culprit) || other.culprit.starts_with(culprit));
}

std::string CauseKey::to_text() const {
  return fmt::format("{} {}: {}", name_of(kind), fmt::join(members, ","), culprit);
}

std::string_view Diagnosis::statement() const {
  const auto end = text.find(". ");
  return std::string_view(text).substr(0, end == std::string::npos ? end : end + 1);
}

std::string_view name_of(Certainty certainty) {
  return kCertainties.at(static_cast<std::size_t>(certainty));
}

std::string_view label_of(Certainty certainty) {
  constexpr auto kLabels =
      std::to_array<std::string_view>({"Possible cause", "Most likely cause", "Cause"});
  return kLabels.at(static_cast<std::size_t>(certainty));
}

Certainty parse_certainty(std::string_view name) {
  const auto* const found = std::ranges::find(kCertainties, name);
  return found == kCertainties.end() ? Certainty::kPossible
                                     : static_cast<Certainty>(found - kCertainties.begin());
}

}  // namespace etcdmon::model

#include "model/diagnosis.hpp"

#include <algorithm>
#include <array>

namespace etcdmon::model {

namespace {

struct CauseRow {
  std::string_view name;
  int stage;
};
constexpr int kStageOfSymptoms = 5;

// In the order of CauseKind.
constexpr auto kCauses = std::to_array<CauseRow>({
    {"", 6},
    {"backup", 0},
    {"benchmark", 0},
    {"certificate", 0},
    {"change", 0},
    {"clock", 0},
    {"monitor", 0},
    {"quota", 0},
    {"compaction", 1},
    {"defragmentation", 1},
    {"large_reads", 1},
    {"load", 1},
    {"snapshot", 1},
    {"watcher", 1},
    {"cpu", 2},
    {"memory", 2},
    {"network", 2},
    {"data", 3},
    {"database", 3},
    {"disk", 3},
    {"disk_full", 3},
    {"member", 4},
    {"member_down", 4},
    {"leader", 5},
    {"alert", 6},
    {"anomaly", 6},
    {"errors", 6},
    {"latency", 6},
    {"other", 6},
});
static_assert(kCauses.size() == static_cast<std::size_t>(CauseKind::kOther) + 1);

constexpr auto kCertainties = std::to_array<std::string_view>({"possible", "likely", "certain"});

}  // namespace

std::string_view name_of(CauseKind kind) {
  return kCauses.at(static_cast<std::size_t>(kind)).name;
}

CauseKind parse_cause_kind(std::string_view name) {
  const auto* const row = std::ranges::find(kCauses, name, &CauseRow::name);
  return row == kCauses.end() ? CauseKind::kUnknown : static_cast<CauseKind>(row - kCauses.begin());
}

int stage_of(CauseKind kind) {
  return kCauses.at(static_cast<std::size_t>(kind)).stage;
}

bool is_symptom(CauseKind kind) {
  return stage_of(kind) >= kStageOfSymptoms;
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

#include "model/equal_hashes.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <tuple>

namespace etcdmon::model {

bool have_equal_hashes(const Observation& seen, SteadyTime since) {
  // The first hash may arrive just before the alarm is judged.
  constexpr std::chrono::seconds kJudgedWithin{5};
  const HashSample* first = nullptr;
  int voters = 0;
  for (const auto& member : seen.members) {
    if (member.entry.id.none() || member.entry.learner) continue;
    const auto& hash = member.hash;
    if (!hash || hash->at < since - kJudgedWithin || !member.status ||
        hash->revision != member.status->revision)
      return false;
    if (first == nullptr) first = &*hash;
    if (std::tie(hash->hash, hash->revision, hash->compact_revision) !=
        std::tie(first->hash, first->revision, first->compact_revision))
      return false;
    ++voters;
  }
  return voters > 1;
}

bool is_corruption_repaired(const Observation& seen, const Assessment& assessment) {
  std::optional<SteadyTime> since;
  for (const auto& verdict : assessment.verdicts) {
    if (verdict.check == Check::kAlarmCorrupt)
      since = std::max(since, std::optional(verdict.since));
  }
  return since && have_equal_hashes(seen, *since);
}

}  // namespace etcdmon::model

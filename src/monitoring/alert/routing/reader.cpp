#include "alert/routing/reader.hpp"

#include <algorithm>

namespace etcdmon::alert {

const RoutedAlert& RoutedProblem::alert(std::string_view id) const {
  return *std::ranges::find(alerts, id, &RoutedAlert::id);
}

Reader::Reader(std::span<const RoutedProblem> problems) : problems_(problems) {
  for (const auto& problem : problems) {
    if (!problem.stands_alone()) related_[problem.record->cluster].push_back(&problem);
  }
}

std::span<const RoutedProblem* const> Reader::related_in(std::string_view cluster) const {
  const auto found = related_.find(cluster);
  return found == related_.end() ? std::span<const RoutedProblem* const>() : found->second;
}

const SentProblem* Reader::told(const RoutedProblem& problem) const {
  const auto changed = changes_.find(&problem);
  if (changed == changes_.end()) return problem.told;
  return changed->second ? &*changed->second : nullptr;
}

const SentProblem* Reader::known(const RoutedProblem& problem) const {
  const auto* const found = told(problem);
  return found != nullptr && found->is_known() ? found : nullptr;
}

const SentProblem* Reader::known(std::string_view cluster, const ProblemKey& key) const {
  for (const auto* const problem : related_in(cluster)) {
    if (problem->record->key == key) return known(*problem);
  }
  return nullptr;
}

std::optional<WallTime> Reader::last_message(std::string_view cluster) const {
  std::optional<WallTime> last;
  for (const auto& problem : problems_) {
    if (problem.told != nullptr && problem.record->cluster == cluster)
      last = std::max(last, std::optional(problem.told->at.wall));
  }
  return last;
}

SentProblem& Reader::change(const RoutedProblem& problem) {
  const auto [changed, is_first] = changes_.try_emplace(&problem);
  if (is_first && problem.told != nullptr) changed->second = *problem.told;
  if (!changed->second) changed->second = SentProblem{.shown_as = ShownAs::kDropped};
  return *changed->second;
}

}  // namespace etcdmon::alert

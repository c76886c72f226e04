#include "alert/routing/silence_set.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace etcdmon::alert {

SilenceSet::Key SilenceSet::key_of(const Silence& silence) {
  for (const auto& matcher : silence.matchers) {
    if (matcher.op() == promql::LabelMatcher::Op::kEqual && !matcher.value().empty())
      return {matcher.name(), matcher.value()};
  }
  return {};
}

void SilenceSet::remove(std::string_view id) {
  const auto found = silences_.find(id);
  if (found == silences_.end()) return;
  const auto ids = ids_.find(key_of(found->second));
  ids->second.erase(found->first);
  if (ids->second.empty()) ids_.erase(ids);
  ends_.erase({found->second.ends_at, found->first});
  silences_.erase(found);
}

void SilenceSet::remove_ended(WallTime before) {
  while (!ends_.empty() && ends_.begin()->first < before) {
    const auto id = ends_.begin()->second;
    remove(id);
  }
}

void SilenceSet::put(Silence silence) {
  remove(silence.id);
  ids_[key_of(silence)].insert(silence.id);
  ends_.emplace(silence.ends_at, silence.id);
  auto id = silence.id;
  silences_.emplace(std::move(id), std::move(silence));
}

Result<void> SilenceSet::make_room(WallTime now) {
  if (silences_.size() >= kMost) remove_ended(now);
  if (silences_.size() < kMost) return {};
  return Error{
      ErrorCode::kInvalidArgument,
      fmt::format("there are already {} silences, which is the maximum: end some, or match "
                  "several alerts with one",
                  kMost)};
}

Result<Silence> SilenceSet::expire(std::string_view id, WallTime now) {
  const auto found = silences_.find(id);
  if (found == silences_.end())
    return Error{ErrorCode::kNotFound, fmt::format("there is no silence \"{}\"", id)};
  auto& silence = found->second;
  ends_.erase({silence.ends_at, silence.id});
  silence.ends_at = std::min(silence.ends_at, now);
  ends_.emplace(silence.ends_at, silence.id);
  return silence;
}

const Silence* SilenceSet::find(std::string_view id) const {
  const auto found = silences_.find(id);
  return found == silences_.end() ? nullptr : &found->second;
}

std::vector<const Silence*> SilenceSet::matching(const promql::Labels& labels, WallTime at) const {
  std::vector<const Silence*> found;
  const auto add_matching = [&](const Key& key) {
    const auto ids = ids_.find(key);
    if (ids == ids_.end()) return;
    for (const auto& id : ids->second) {
      const auto& silence = silences_.find(id)->second;
      if (silence.active(at) && promql::all_match(silence.matchers, labels))
        found.push_back(&silence);
    }
  };
  for (const auto& [name, value] : labels) add_matching({name, value});
  add_matching({});
  return found;
}

std::vector<Silence> SilenceSet::all() const {
  std::vector<Silence> all;
  all.reserve(silences_.size());
  for (const auto& [id, silence] : silences_) all.push_back(silence);
  std::ranges::sort(all, {}, &Silence::starts_at);
  return all;
}

}  // namespace etcdmon::alert

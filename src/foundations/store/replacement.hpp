// store/replacement.hpp: whether a newer notification may take the place of one that waits.
#pragma once

#include <algorithm>
#include <set>
#include <string_view>

#include "model/notification.hpp"

namespace etcdmon::store {

/// Both have the same key and status. Later messages repeat neither an end, nor the page of a
/// problem that a worse one hides. redis/push.lua has the same rule.
inline bool can_replace(const model::Notification& waiting, const model::Notification& newer) {
  std::set<std::string_view> pages;
  for (const auto& alert : newer.alerts) pages.insert(model::page_key(alert));
  return std::ranges::none_of(waiting.alerts, [&](const model::NotifiedAlert& alert) {
    return alert.resolved ||
           (!waiting.destination.empty() && !pages.contains(model::page_key(alert)));
  });
}

}  // namespace etcdmon::store

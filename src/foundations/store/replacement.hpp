// store/replacement.hpp: whether a newer notification may take the place of one that waits.
#pragma once

#include <algorithm>
#include <set>
#include <string_view>

#include "model/notification.hpp"

namespace etcdmon::store {

/// Both have the same key and status. Later messages repeat neither an end, nor the page of a
/// problem that a worse one hides. An end must not arrive without its start. redis/push.lua has the
/// same rule.
inline bool can_replace(const model::Notification& waiting, const model::Notification& newer) {
  std::set<std::string_view> pages;
  std::set<std::string_view> ended;
  for (const auto& alert : newer.alerts) {
    pages.insert(model::page_key(alert));
    if (alert.resolved) ended.insert(alert.id);
  }
  // An alert that moves to another page is listed twice.
  for (const auto& alert : newer.alerts) {
    if (!alert.resolved) ended.erase(alert.id);
  }
  return std::ranges::none_of(waiting.alerts, [&](const model::NotifiedAlert& alert) {
    return alert.resolved || ended.contains(alert.id) ||
           (!waiting.destination.empty() && !pages.contains(model::page_key(alert)));
  });
}

}  // namespace etcdmon::store

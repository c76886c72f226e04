// alert/routing/pages.hpp: which page of a pager shows each problem, and when a page is resolved.
// Pure.
//
// A pager rings only for a key that is not open, so each new or worse problem gets a key of its
// own.
#pragma once

#include <set>
#include <vector>

#include "alert/routing/difference.hpp"
#include "model/notification.hpp"

namespace etcdmon::alert {

/// Gives each listed problem its page. `reader` has read the message.
void assign_pages(const Differences& difference, const Policy& policy, WallTime now,
                  Reader& reader);
/// Adds what resolves the pages that no longer have a known problem, and marks the ends that leave
/// their page open.
void resolve_pages(const Reader& reader, const Policy& policy, model::Notification& message);

/// Resolves a page outside of any group, such as one at a destination that is gone.
model::Notification resolving(model::NotifiedAlert alert, const std::string& channel,
                              const Page& page, WallTime now);

/// Call it after a restart and after a reload. Pages follow a renamed channel. If their destination
/// is gone, `messages` gets their ends, and their problems are news again. Returns the problems
/// that have changed.
std::set<ProblemId> follow_destinations(NotifiedProblems& problems, const RoutingOptions& options,
                                        WallTime now, std::vector<model::Notification>& messages);

}  // namespace etcdmon::alert

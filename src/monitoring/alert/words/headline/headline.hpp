// alert/words/headline/headline.hpp: says what a problem means for applications, in two sentences.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "alert/problem/problem.hpp"
#include "model/cluster_view.hpp"
#include "model/headline.hpp"

namespace etcdmon::alert {

/// A sentence; empty for kUnknown.
std::string_view text_of(OtherEffect effect);
model::Tone tone_of(const Problem& problem);
/// Whether one headline names both, for example two members that are down.
bool share_headline(const Problem& one, const Problem& other);

model::Headline describe(const Problem& problem);
/// "Quorum was lost."; empty: its rule has no such text.
std::string past_text_of(const Problem& problem);
/// The problem is over, but its alert still fires.
model::Headline describe_recovery(const Problem& problem);
model::Headline describe_end(const Problem& problem, WallTime ended);
/// For one line about a problem that has `until`: "m3 was down for 40 s."
std::string describe_past(const Problem& problem);
/// Adds "30 leases expired." to the impact, unless there are none.
model::Headline with_expired_leases(model::Headline headline, std::int64_t leases);

/// The headline of an alert in any state. `cluster` is nullptr if its view is not known.
model::Headline headline_of(const model::Alert& alert, const model::ClusterView* cluster);

}  // namespace etcdmon::alert

// alert/problem/rank.hpp: the place of a problem in the order of the headline.
#pragma once

#include <tuple>

#include "alert/rules/rule_texts.hpp"
#include "base/clock.hpp"

namespace etcdmon::alert {

/// Sorts the worst problem first: data at risk, then by kind, by severity, and by what breaks ties.
using Rank =
    std::tuple<std::tuple<bool, HeadlineKind, bool, HeadlineKind>, int, bool, int, bool, WallTime>;

}  // namespace etcdmon::alert

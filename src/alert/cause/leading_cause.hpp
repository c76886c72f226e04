// alert/cause/leading_cause.hpp: the one place that chooses among recorded causes. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "alert/cause/explains.hpp"
#include "model/recorded_cause.hpp"

namespace etcdmon::alert {

/// What an output wants to explain: a moment of a cluster, or the period of some alerts.
struct CauseQuestion {
  WallTime from{};
  WallTime to{};
  std::span<const std::string> alerts{};  ///< ids; a cause must explain one of them. Empty: any
  std::string_view problem{};             ///< id of the alert that matters most; empty: none does
  bool is_open = false;                   ///< the problem continues
};

/// Of the causes in that period, each replaced by its correction. In this order, it prefers one
/// that is still found while the problem is open, explains the `problem`, has a more severe alert,
/// explains more, and began earlier. nullptr: there is none.
const model::RecordedCause* leading_cause(std::span<const model::RecordedCause> records,
                                          const CauseQuestion& question);

}  // namespace etcdmon::alert

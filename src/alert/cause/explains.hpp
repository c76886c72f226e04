// alert/cause/explains.hpp: the one table of which cause can produce which problem. Pure.
//
// A cause explains a problem only if its kind can produce it, the members fit, and the times fit.
// Nearness in time alone is never enough.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "base/clock.hpp"
#include "model/alert.hpp"
#include "model/recorded_cause.hpp"

namespace etcdmon::alert {

/// A problem that rules measure over a minute may begin this long after the end of its cause.
inline constexpr std::chrono::seconds kMeasuredWithin{75};

/// A problem whose cause is wanted. The strings belong to the caller.
struct Effect {
  std::string_view rule{};     ///< that reports it
  std::string_view subject{};  ///< as in model::Alert; empty: the cluster
  WallTime since{};
  std::optional<WallTime> until{};  ///< when it stopped being true; nullopt: it continues
  std::string_view alert{};         ///< the id of its alert; empty: not known
};
/// The result refers to the strings of `alert`.
Effect effect_of(const model::Alert& alert);

/// Whether the table has any cause for the problems of this rule.
bool has_causes(std::string_view rule);
/// Whether the cause can produce the problem for as long as it lasts. A member that stops makes
/// requests fail only at first.
bool sustains(const model::CauseKey& cause, std::string_view rule, std::string_view subject);
/// Whether kind and members fit, at any time. False for the rules of users.
bool can_produce(const model::CauseKey& cause, std::string_view rule, std::string_view subject);

/// Whether the times fit too: the problem began while the cause held, or within the delay that the
/// table states. A cause that was diagnosed for the problem's own alert only has to overlap it.
bool explains(const model::RecordedCause& cause, const Effect& effect);

/// The recorded cause of a problem; nullptr: it is not known. A first guess is replaced by its
/// correction. With `at`, the answer is for that moment of a problem whose cause may have changed.
const model::RecordedCause* cause_of(const Effect& effect,
                                     std::span<const model::RecordedCause> records,
                                     std::optional<WallTime> at = {});

/// The better diagnosis of the same problem that directly followed a first guess. nullptr: `guess`
/// was not corrected.
const model::RecordedCause* correction_of(const model::RecordedCause& guess,
                                          std::span<const model::RecordedCause> records);

}  // namespace etcdmon::alert

// alert/cause/cause_of.hpp: finds the cause of a problem among those that were recorded. Pure.
#pragma once

#include <optional>
#include <span>

#include "alert/rules/explains.hpp"
#include "model/recorded_cause.hpp"

namespace etcdmon::alert {

/// The recorded cause of a problem; nullptr: it is not known. A first guess is replaced by its
/// correction. With `at`, the answer is for that moment of a problem whose cause may have changed.
const model::RecordedCause* cause_of(const ProblemRef& effect,
                                     std::span<const model::RecordedCause> records,
                                     std::optional<WallTime> at = {});

/// The better diagnosis of the same problem that directly followed a first guess. nullptr: `guess`
/// was not corrected.
const model::RecordedCause* correction_of(const model::RecordedCause& guess,
                                          std::span<const model::RecordedCause> records);

}  // namespace etcdmon::alert

// alert/rules/impact.hpp: what the problem of a rule means for applications. Pure.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "alert/rules/rule.hpp"
#include "model/headline.hpp"

namespace etcdmon::alert {

/// Repeated elections are a problem until this long after the last one. Only their count remains.
inline constexpr std::chrono::minutes kElectionsLast{1};

/// The kind of headline, judged by rule and subject alone. The cluster's state may refine it.
HeadlineKind kind_of(std::string_view rule, std::string_view subject);
/// The member that a subject names: "infra2" of "infra2 client url".
std::string member_in(std::string_view subject);

/// `meaning`: of a built-in rule, or nullptr.
model::Impact impact_of(HeadlineKind kind, const Meaning* meaning);
/// What applications can no longer do while an alert of this rule fires. kNone for rules of users,
/// whose effect is not known.
model::Impact impact_of(std::string_view rule, std::string_view subject);
/// Whether the cluster accepts no writes while the problem of this rule lasts.
bool stops_writes(std::string_view rule);
/// Whether a problem may last for weeks unnoticed by applications, such as an old backup.
bool lasts_unnoticed(const Rule& rule, HeadlineKind kind, const Meaning* meaning);

}  // namespace etcdmon::alert

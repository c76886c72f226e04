// alert/rules/problem_key.hpp: the identity of a problem within its cluster.
#pragma once

#include <compare>
#include <string>
#include <string_view>

#include "alert/rules/problem_kind.hpp"

namespace etcdmon::alert {

/// Several rules, and the alerts of several members, may report one problem. They have one key.
struct ProblemKey {
  /// All ways to lose a member are kMemberDown, and both stages of a certificate are
  /// kExpiringCertificate.
  ProblemKind family = ProblemKind::kOther;
  std::string rule{};     ///< empty: all rules of the family report the same problem
  std::string subject{};  ///< as in model::Alert; empty if the problem is the cluster's

  auto operator<=>(const ProblemKey&) const = default;
};

ProblemKey key_of(std::string_view rule, std::string_view subject);

}  // namespace etcdmon::alert

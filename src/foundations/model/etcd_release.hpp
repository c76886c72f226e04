// model/etcd_release.hpp: releases of etcd, and their faults that a later release of the same
// branch fixes.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/observation.hpp"

namespace etcdmon::model {

struct Release {
  int major = 0;
  int minor = 0;
  int patch = -1;  ///< -1: none was given, as in "3.6"

  auto operator<=>(const Release&) const = default;
};
/// "3.6", "v3.6.11", "3.7.0-rc.0"; nullopt for other texts.
std::optional<Release> parse_release(std::string_view text);
std::string to_string(const Release& release);
/// "3.5" for "3.5.16"; empty for other texts. Minor releases differ in their API and their files.
std::string minor_release(std::string_view version);

/// What decides whether a fault concerns a cluster.
struct ClusterTraits {
  bool uses_authentication = true;
  bool uses_tls = true;
  int voters = 0;  ///< 0: unknown
};
/// A trait that the observation does not show counts as present.
ClusterTraits traits_of(const Observation& seen);

struct KnownFault {
  enum class Kind : std::uint8_t { kSecurity, kCorruption, kCorrectness, kCrash, kMembership };
  enum class Concerns : std::uint8_t { kAll, kAuthentication, kTls, kSingleMember };
  /// Patch levels of 3.4, 3.5, 3.6 and 3.7.
  using Patches = std::array<int, 4>;
  static constexpr int kNever = 1'000;  ///< no release of that branch has the fix
  static constexpr int kNot = 0;        ///< the branch does not have the fault

  std::string_view text;
  Kind kind;
  Patches fixed;  ///< the first with the fix
  Concerns concerns = Concerns::kAll;
  bool grave = false;  ///< loses or corrupts data in normal use
  Patches since{};     ///< the first with the fault
};
/// The faults of `release` that concern such clusters, the worst first. Empty if they are no
/// security holes and no later release of the branch fixes any of them.
std::vector<const KnownFault*> faults_of(const Release& release, const ClusterTraits& traits);
/// True if a release of the same branch has the fix.
bool has_fix(const KnownFault& fault, const Release& release);
/// The first patch level of the branch without the faults that a release of it fixes. It is
/// the same for all clusters, since they may turn on TLS or a login later. nullopt: security holes
/// stay that concern such clusters.
std::optional<int> safe_patch(const Release& release, const ClusterTraits& traits);
/// "17 known bugs, including 5 security issues. Upgrade to 3.5.33." The count is that of the
/// release; security issues are named if they concern such clusters.
std::string describe_faults(const Release& release, const ClusterTraits& traits);

/// With `up` of `voters` voters connected, etcd adds a member. Before 3.5.30 and 3.6.11, it needs
/// all of them.
std::size_t voters_needed_to_add(const Release& oldest, std::size_t voters);
/// Since 3.6, `--max-learners` allows several learners.
bool may_have_several_learners(const Release& release);

}  // namespace etcdmon::model

// week/claims.hpp: the sentences that messages may contain, and when each of them is true.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "week/past.hpp"

namespace etcdmon::week {

/// The names and numbers in a sentence.
struct Details {
  /// The members that the sentence is about: its own, or those that "it" refers to.
  const std::vector<std::string>& subjects() const {
    return members.empty() ? antecedent : members;
  }
  /// `numbers[index]` as a duration.
  Duration time(std::size_t index) const {
    return std::chrono::duration_cast<Duration>(std::chrono::duration<double>(numbers.at(index)));
  }

  std::vector<std::string> members{};     ///< the first list in it
  std::vector<std::string> others{};      ///< the second list
  std::vector<std::string> antecedent{};  ///< the subjects of the sentence before it
  std::string cluster{};                  ///< empty: it names none
  std::string user{};
  std::vector<double> numbers{};  ///< in their order; durations in seconds, sizes in bytes
  Duration unit{0};               ///< the last one of its last duration
};

using Condition = bool (*)(const ClusterState& cluster, const Details& said);
using Retrospect = bool (*)(const Past& past, const Details& said);

/// What a reader learns besides the level.
enum class News : std::uint8_t { kNone, kLostMember, kWrongData, kOwnProblem };

/// A sentence with its check. For advice, the check says whether the advice fits the cluster.
///
/// The pattern is a true example. Braces mark the values that vary: `{s3}` or `{s1 and s2}`,
/// `{shop}`, `{ann}`, `{3}`, `{10 min}`, `{1.8 GB}`. `[is|are]` is a choice of words. The rest is
/// literal, so no wildcard can hide a claim. oracle_test.cpp requires of each claim that its
/// example is true at one time and false at another, and that a change of any value makes it false.
struct Claim {
  /// About the present. `window`: the measurement behind it covers this past time.
  constexpr Claim(std::string_view text, Condition condition, Level effect = Level::kFine,
                  Duration window = {})
      : pattern(text), holds(condition), held_before(condition), level(effect), past(window) {}
  /// About the past.
  constexpr Claim(std::string_view text, Retrospect retrospect)
      : pattern(text), recalls(retrospect) {}

  /// What "still" says about the time of the previous message, if that is less than the whole
  /// claim.
  constexpr Claim after(Condition condition) const {
    auto claim = *this;
    claim.held_before = condition;
    return claim;
  }
  constexpr Claim recalling(Retrospect retrospect) const {
    auto claim = *this;
    claim.recalls = retrospect;
    return claim;
  }
  constexpr Claim reporting(News what) const {
    auto claim = *this;
    claim.news = what;
    return claim;
  }

  /// The same for sentences that differ only in their evidence, which follows a colon.
  std::string_view topic() const { return pattern.substr(0, pattern.find(": ")); }

  std::string_view pattern;
  Condition holds = nullptr;
  Condition held_before = nullptr;
  Retrospect recalls = nullptr;
  Level level = Level::kFine;  ///< what the reader learns about applications
  Duration past{0};
  News news = News::kNone;
};

std::span<const Claim> claims_about_members();  ///< and about links, quorum and leaders
std::span<const Claim> claims_about_data();     ///< and about disks, requests and certificates
std::span<const Claim> claims_about_periods();

/// Parts of checks that several tables use.
namespace conditions {

using enum Level;
using State = const ClusterState&;
using Said = const Details&;
using Member = const MemberState&;

/// False without names, and for a name that is not a member.
template <class Predicate>
bool each(State cluster, const std::vector<std::string>& names, Predicate predicate) {
  return !names.empty() && std::ranges::all_of(names, [&](const std::string& name) {
    const auto* const member = cluster.find(name);
    return member != nullptr && std::invoke(predicate, *member);
  });
}
template <class Predicate>
bool each(State cluster, Said said, Predicate predicate) {
  return each(cluster, said.subjects(), predicate);
}

template <bool MemberState::* Fact>
bool member_is(State cluster, Said said) {
  return each(cluster, said, Fact);
}
template <bool MemberState::* Fact>
bool member_is_not(State cluster, Said said) {
  return each(cluster, said, [](Member one) { return !(one.*Fact); });
}
template <bool ClusterState::* Fact>
bool cluster_is(State cluster, Said /*said*/) {
  return cluster.*Fact;
}
template <bool ClusterState::* Fact>
bool cluster_is_not(State cluster, Said /*said*/) {
  return !(cluster.*Fact);
}
template <Condition... Conditions>
bool all(State cluster, Said said) {
  return (Conditions(cluster, said) && ...);
}
template <Condition... Conditions>
bool any(State cluster, Said said) {
  return (Conditions(cluster, said) || ...);
}
template <Condition Negated>
bool no(State cluster, Said said) {
  return !Negated(cluster, said);
}

inline constexpr Condition kRuns = &member_is<&MemberState::runs>;
inline constexpr Condition kIsDown = &member_is_not<&MemberState::runs>;
inline constexpr Condition kHangs = &member_is<&MemberState::hangs>;
inline constexpr Condition kServes = &member_is<&MemberState::serves>;
inline constexpr Condition kIsSlow = &member_is<&MemberState::is_slow>;
inline constexpr Condition kHasWrongData = &member_is<&MemberState::has_wrong_data>;
inline constexpr Condition kHasQuorum = &cluster_is<&ClusterState::has_quorum>;
inline constexpr Condition kHasNoQuorum = &cluster_is_not<&ClusterState::has_quorum>;
inline constexpr Condition kIsFull = &cluster_is<&ClusterState::is_full>;
inline constexpr Condition kHasCorruptAlarm = &cluster_is<&ClusterState::has_corrupt_alarm>;
/// It runs, but has no working link to a leader.
inline constexpr Condition kIsCutOff = &all<kRuns, &no<kServes>>;

bool accepts_writes(State cluster, Said said);
bool leads(State cluster, Said said);
bool has_cut(State cluster, Said said);
bool lacks_member(State cluster, Said said);
bool no_member_answers(State cluster, Said said);
/// Whichever member fails, the others elect a leader.
bool can_lose_member(State cluster, Said said);
bool requests_fail(State cluster, Said said);
bool is_mostly_unused(State cluster, Said said);

bool changed_leader_so_often(const Past& past, Said said);
bool missed_so_many_changes(const Past& past, Said said);

}  // namespace conditions

}  // namespace etcdmon::week

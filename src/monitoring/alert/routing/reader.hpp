// alert/routing/reader.hpp: the problems as they concern one channel, and what it knows of them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "alert/routing/acknowledgement_set.hpp"
#include "alert/routing/route.hpp"
#include "alert/routing/sent_problem.hpp"

namespace etcdmon::alert {

/// What routes, silences, inhibition and `min_severity` do with an alert.
enum class Placement : std::uint8_t {
  kNone,       ///< it does not go to the channel, or does not fire
  kMuted,      ///< it would
  kElsewhere,  ///< it does, in another group
  kHere,
};

struct RoutedAlert {
  const Report* report = nullptr;
  const promql::Labels* labels = nullptr;  ///< with those of its cluster
  Placement placement = Placement::kNone;
  std::optional<Acknowledged> acknowledged{};
  bool was_muted = false;  ///< by a silence or a mute time when it fired; only known while it ends

  const std::string& id() const { return report->alert->id; }
};

struct RoutedProblem {
  const ProblemRecord* record = nullptr;
  const SentProblem* told = nullptr;  ///< nullptr: nothing
  std::vector<RoutedAlert> alerts{};
  bool is_one_alert = false;  ///< see ReaderId::alert_id

  /// Nothing explains it, and it explains nothing.
  bool stands_alone() const { return is_one_alert || !record->is_built_in; }
  /// Precondition: it has this alert.
  const RoutedAlert& alert(std::string_view id) const;
};

/// One alert of a problem.
struct Item {
  const RoutedProblem* problem = nullptr;
  const RoutedAlert* alert = nullptr;

  const Report& report() const { return *alert->report; }
};

/// How one group is sent to one channel.
struct Policy {
  std::string channel;
  ChannelFilter filter;
  GroupPtr group;
  const Route* route = nullptr;
  Duration dedup_window{0};
  SteadyTime first_message_at{};      ///< `group_wait` ends
  bool escalates = false;             ///< the group does in this step
  bool is_escalation_target = false;  ///< the channel gets the group because it has escalated
  std::string page_suffix{};          ///< for the keys of new pages

  bool is_program() const { return filter.keeps_groups; }
  bool is_pager() const { return filter.keeps_incidents; }
  /// People read its messages one after another, as in a chat.
  bool is_conversation() const { return !is_program() && !is_pager(); }
};

/// What a channel has been told, with the changes that a message is about to make.
///
/// Lifetime: the problems outlive it.
class Reader {
 public:
  /// `problems`: those of one group, and all built-in ones of their clusters.
  explicit Reader(std::span<const RoutedProblem> problems);

  std::span<const RoutedProblem> problems() const { return problems_; }
  /// Those of the cluster that do not stand alone.
  std::span<const RoutedProblem* const> related_in(std::string_view cluster) const;

  /// nullptr: nothing.
  const SentProblem* told(const RoutedProblem& problem) const;
  /// nullptr: the reader does not believe that it lasts.
  const SentProblem* known(const RoutedProblem& problem) const;
  const SentProblem* known(std::string_view cluster, const ProblemKey& key) const;
  /// When the channel got its last message about the cluster; nullopt: not lately.
  std::optional<WallTime> last_message(std::string_view cluster) const;

  /// Valid until forget().
  SentProblem& change(const RoutedProblem& problem);
  void forget(const RoutedProblem& problem) { changes_.insert_or_assign(&problem, std::nullopt); }
  using Changes = std::map<const RoutedProblem*, std::optional<SentProblem>>;
  Changes take_changes() { return std::move(changes_); }

 private:
  std::span<const RoutedProblem> problems_;
  std::map<std::string_view, std::vector<const RoutedProblem*>> related_;  ///< by cluster
  Changes changes_;
};

}  // namespace etcdmon::alert

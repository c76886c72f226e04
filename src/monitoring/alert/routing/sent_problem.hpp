// alert/routing/sent_problem.hpp: what a channel has been told about a problem. It is saved in the
// same transaction as the message that changes it, so a restart neither repeats nor forgets a
// message.
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <map>
#include <memory>
#include <ranges>
#include <string>
#include <string_view>
#include <vector>

#include "alert/problem/record/problem_record.hpp"
#include "promql/label_matcher.hpp"

namespace etcdmon::alert {

/// Alerts that share messages. A group only packs them: it does not know what was sent.
struct Group {
  std::string key;  ///< unique over all routes
  std::string route;
  promql::Labels labels{};   ///< the values that its alerts share
  std::string only_alert{};  ///< its id, if each alert of the route has a group of its own

  /// The same in every message about this group.
  std::string dedup_key() const;
};
using GroupPtr = std::shared_ptr<const Group>;

/// An alert that a message has shown as firing.
struct ShownAlert {
  enum class State : std::uint8_t {
    kOpen,
    kEndShown,  ///< by an update, which does not notify anyone
    kClosed,
  };

  std::string id;
  /// In which its end is sent. A program needs the end in each group that has shown the alert.
  GroupPtr group;
  State state = State::kOpen;
  Stage stage{};  ///< as the reader believes it
  /// In all messages since the alert fired. The message about its end has this one.
  model::Severity highest = model::Severity::kInfo;
  /// StepKey::text of each next step that was sent since the alert fired, the oldest first.
  std::vector<std::string> answers{};
  promql::Labels labels{};  ///< only at Alertmanager, which identifies an alert by them

  bool is_open() const { return state != State::kClosed; }
  bool is_in(const Group& other) const { return group.get() == &other || group->key == other.key; }
};

/// The page under which a pager shows a problem. It stays open while it has a known problem.
struct Page {
  std::string key{};          ///< empty: there is none
  std::string first_key{};    ///< model::page_key() of the alert for which it was opened
  std::string destination{};  ///< as Notification::destination
  WallTime opened_at{};
  bool is_return = false;  ///< it was opened for an outage that returned

  bool operator==(const Page&) const = default;
};

/// What the messages to a channel have last said about a problem.
enum class ShownAs : std::uint8_t {
  kKnown,    ///< it lasts
  kListed,   ///< it has only been listed beside its cause, so people need no end of it
  kDropped,  ///< good news has left it out, so it is news again if it is present later
  kEnded,    ///< its end was sent
};

enum class Delivery : std::uint8_t {
  kAssumed,  ///< the last message is queued, or has arrived
  kFailed,   ///< it was given up
  kDue,      ///< it was given up, and the channel works again
};

struct SentProblem {
  ShownAs shown_as = ShownAs::kKnown;
  std::vector<ShownAlert> alerts{};  ///< never empty
  /// As in NotifiedAlert, in the last message. Its end belongs to the same thread.
  std::string incident{};
  std::string incident_id{};
  WallTime since{};            ///< the first message since the problem was last believed to be over
  Now at{};                    ///< the last one
  WallTime acknowledged_at{};  ///< of the last acknowledgement that was shown
  bool is_relapse = false;     ///< its end had been sent within `dedup_window` before `since`
  bool is_escalated = false;
  Delivery delivery = Delivery::kAssumed;
  Page page{};  ///< only at pagers

  bool is_known() const { return shown_as == ShownAs::kKnown; }
  /// The channel shows it as firing.
  bool is_shown() const { return shown_as == ShownAs::kKnown || shown_as == ShownAs::kListed; }
  /// The worst that the reader believes of its open alerts.
  model::Impact impact() const {
    auto worst = model::Impact::kNone;
    for (const auto& one : alerts) {
      if (one.is_open()) worst = std::max(worst, one.stage.impact);
    }
    return worst;
  }
  /// nullptr: the alert is not open, in any group.
  const ShownAlert* find_open(std::string_view alert_id) const {
    const auto found = std::ranges::find_if(
        alerts, [&](const ShownAlert& one) { return one.is_open() && one.id == alert_id; });
    return found == alerts.end() ? nullptr : &*found;
  }
  bool is_open_in(const Group& group) const {
    return std::ranges::any_of(
        alerts, [&](const ShownAlert& one) { return one.is_open() && one.is_in(group); });
  }
  bool is_in(const Group& group) const {
    return std::ranges::any_of(alerts, [&](const ShownAlert& one) { return one.is_in(group); });
  }
};

struct ReaderId {
  std::string channel;
  /// Alertmanager, and routes with a message for each alert, take each alert for a problem. Empty
  /// for all others.
  std::string alert_id{};

  auto operator<=>(const ReaderId&) const = default;
};

/// A problem, and who has been told of it.
struct NotifiedProblem {
  ProblemPtr record;  ///< has a report for each ShownAlert
  std::map<ReaderId, SentProblem> told{};
};

struct ProblemId {
  std::string cluster;
  bool is_of_user = false;  ///< sorts the built-in problems of a cluster before the others
  ProblemKey key{};

  auto operator<=>(const ProblemId&) const = default;
};
inline ProblemId id_of(const ProblemRecord& record) {
  return {record.cluster, !record.is_built_in, record.key};
}
using NotifiedProblems = std::map<ProblemId, NotifiedProblem>;

inline auto built_in_of(const NotifiedProblems& all, const std::string& cluster) {
  return std::ranges::subrange(all.lower_bound({cluster, false}), all.lower_bound({cluster, true}));
}

}  // namespace etcdmon::alert

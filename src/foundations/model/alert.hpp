// model/alert.hpp: alerts, and the changes of their state.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/shared_value.hpp"
#include "model/advice.hpp"
#include "model/verdict.hpp"

namespace etcdmon::model {

struct Diagnosis;  // model/diagnosis.hpp

enum class AlertState : std::uint8_t { kPending, kFiring, kResolved };
std::string_view name_of(AlertState state);

/// What the last evaluation has shown about the problem of an alert that fires.
enum class Evidence : std::uint8_t {
  kFound,
  kEnding,  ///< not found: the alert resolves soon, unless the problem returns
  /// Not found, but not known to be over: the problem of a member that is down, for example.
  kAssumed,
  /// Something worse hides it: no request is slow without a quorum. The summary names that other
  /// problem, until the rule finds its own again.
  kHidden,
};

struct Alert {
  std::string id;  ///< fingerprint: hash of cluster, rule and subject, 16 hex digits; never changes
  std::string cluster;
  std::string rule;  ///< "MemberUnreachable", "HighLatency"
  std::string subject;
  Severity severity = Severity::kWarning;
  AlertState state = AlertState::kPending;
  std::string summary;
  std::string detail;
  std::optional<double> value;      ///< that the rule measured
  std::optional<double> threshold;  ///< that the value exceeds
  SharedValue<std::map<std::string, std::string>> labels;
  /// Of users' rules: the annotations that no other field here contains.
  SharedValue<std::map<std::string, std::string>> annotations;
  SharedValue<Advice> next;
  std::string incident;  ///< Incident::id, while it fires
  std::string runbook;   ///< URL or path of the rule's runbook; empty: none
  WallTime pending_since;
  std::optional<WallTime> firing_since;
  std::optional<WallTime> resolved_at;
  Evidence evidence = Evidence::kFound;
  /// When its problem was last seen, if it is not seen now. The alert resolves later.
  std::optional<WallTime> cleared_at{};
  /// Its problem was already there when monitoring began or resumed, so it may have begun earlier.
  bool is_start_unobserved = false;
  /// Its problem ended while the monitor was not running, so its length is a lower bound.
  bool is_end_unobserved = false;
  /// Its built-in rule has seen the problem end, and the summary says how long it lasted.
  bool is_end_seen = false;
  /// Of an outage that returned before its alert resolved: how long writes worked in between.
  Duration paused{0};
  std::optional<WallTime> returned_at{};  ///< of such an outage: when it last returned
  /// Of a member that the monitor cannot reach: whether it was down or only out of reach for most
  /// of that time, or else kUnknown.
  State member_state = State::kDown;
  /// Of a lost member: the size of its cluster, which a replacement restores. 0: unknown.
  int voters = 0;
  /// The last cause that was found for its problem; null: none. It is not saved.
  std::shared_ptr<const Diagnosis> cause{};
  /// For a reader whose last news is an outage: "works again" instead of "still works". Empty:
  /// `summary` suits all readers. It is not saved.
  std::string summary_after_outage{};
};
/// Shared by all views between two changes of the alert.
using AlertPtr = std::shared_ptr<const Alert>;
using AlertList = SharedValue<std::vector<AlertPtr>>;

/// A change that may cause a notification.
struct AlertEvent {
  enum class What : std::uint8_t { kPending, kFiring, kChanged, kResolved };
  What what = What::kFiring;
  Alert alert;
  WallTime at;
};
std::string_view name_of(AlertEvent::What what);

}  // namespace etcdmon::model

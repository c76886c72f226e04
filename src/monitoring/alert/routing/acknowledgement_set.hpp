// alert/routing/acknowledgement_set.hpp: the acknowledgements of alerts that fire, and what each of
// them covers.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "alert/routing/sent_problem.hpp"
#include "alert/routing/silence.hpp"

namespace etcdmon::alert {

/// The acknowledgements that cover an alert.
struct Acknowledged {
  /// Its own, or else one of its incident. Valid until the set changes.
  const Acknowledgement* first = nullptr;
  WallTime at{};                     ///< of the last one
  std::optional<WallTime> own_at{};  ///< of the one that names this very alert
  std::optional<WallTime> until{};   ///< when the first of them ends
  bool is_exceeded = false;          ///< the alert is more severe, or has fired later
};

class AcknowledgementSet {
 public:
  /// By alert id; nullopt: it has ended.
  using Changes = std::map<std::string, std::optional<Acknowledgement>>;

  /// By alert id.
  const std::map<std::string, Acknowledgement>& all() const { return all_; }
  /// An acknowledgement covers the alerts of the same incident that do not make it worse.
  /// nullopt: none covers this one.
  std::optional<Acknowledged> covering(const ProblemRecord& record, const Report& report,
                                       const NotifiedProblems& problems, WallTime now) const;

  /// Adds one that is already saved.
  void restore(const Acknowledgement& saved) { all_.insert_or_assign(saved.alert_id, saved); }
  /// It covers the incident of `report` as it is now, and not as it was at its worst.
  void add(Acknowledgement added, const ProblemRecord& record, const Report& report,
           const NotifiedProblems& problems);
  /// Operators acknowledge a problem, whichever of its alerts they name. So when `ended` resolves,
  /// its acknowledgement passes to the others.
  void pass_on(const ProblemRecord& record, const Report& ended, WallTime now);
  /// An acknowledgement belongs to the outage that it was given for, and ends if that returns.
  void remove_outdated(const ProblemRecord& record);
  /// nullopt: the alert has none.
  std::optional<Acknowledgement> remove(const std::string& alert_id);
  Changes take_changes() { return std::exchange(changes_, {}); }

 private:
  void put(const Acknowledgement& added);

  std::map<std::string, Acknowledgement> all_;
  Changes changes_;
};

}  // namespace etcdmon::alert

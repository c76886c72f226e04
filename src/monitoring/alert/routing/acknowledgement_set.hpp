// alert/routing/acknowledgement_set.hpp: the acknowledgements of alerts that fire, and which of
// them have to be saved.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "alert/routing/silence.hpp"

namespace etcdmon::alert {

class AcknowledgementSet {
 public:
  /// By alert id; nullopt: it has ended.
  using Changes = std::map<std::string, std::optional<Acknowledgement>>;

  /// By alert id.
  const std::map<std::string, Acknowledgement>& all() const { return all_; }

  /// Adds one that is already saved.
  void restore(const Acknowledgement& saved) { all_.insert_or_assign(saved.alert_id, saved); }
  void put(const Acknowledgement& added) {
    restore(added);
    changes_.insert_or_assign(added.alert_id, added);
  }
  /// nullopt: the alert has none.
  std::optional<Acknowledgement> remove(const std::string& alert_id) {
    auto removed = all_.extract(alert_id);
    if (!removed) return std::nullopt;
    changes_.insert_or_assign(alert_id, std::nullopt);
    return std::move(removed.mapped());
  }
  Changes take_changes() { return std::exchange(changes_, {}); }

 private:
  std::map<std::string, Acknowledgement> all_;
  Changes changes_;
};

}  // namespace etcdmon::alert

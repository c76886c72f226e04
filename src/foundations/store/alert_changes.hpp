// store/alert_changes.hpp: what reports read of the alert history.
#pragma once

#include <optional>
#include <string_view>

#include "base/clock.hpp"
#include "model/alert.hpp"

namespace etcdmon::store {

/// A change of an alert, without its texts. They are most of the alert history, so that reading it
/// whole takes a hundred times as long.
///
/// Lifetime: the strings are valid until the visitor returns.
struct AlertChange {
  WallTime at{};
  model::AlertEvent::What what = model::AlertEvent::What::kFiring;
  std::string_view cluster{};
  std::string_view alert_id{};
  std::string_view rule{};
  model::Severity severity = model::Severity::kWarning;
  WallTime pending_since{};
  std::optional<WallTime> firing_since{};
};

/// Called on the thread of the database.
class AlertChangeVisitor {
 public:
  virtual ~AlertChangeVisitor() = default;
  virtual void visit(const AlertChange& change) = 0;
};

}  // namespace etcdmon::store

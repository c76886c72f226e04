// evaluation/input.hpp: everything that one evaluation of a cluster reads. A recording stores it.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "alert/cause/facts.hpp"
#include "alert/engine/live_source.hpp"
#include "alert/rules/circumstances.hpp"
#include "alert/rules/rule_input.hpp"
#include "collect/monitoring_options.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::evaluation {

/// What other parts of the monitor have found out about the cluster.
struct Reports {
  std::optional<alert::BenchmarkTrend> benchmark{};
  model::BackupFacts backup{};
  std::optional<model::ChangeLogFacts> changes{};
  model::Forecasts forecasts{};
  alert::FindingsByRule findings{};
  alert::Filling filling{};
  std::shared_ptr<const alert::Circumstances> circumstances{};  ///< null: nothing was set
  /// Findings that a test of rules states, because no series can cause them.
  std::vector<model::Verdict> given_verdicts{};
  /// A single check has run out of time before the cluster was proven healthy.
  bool is_health_unproven = false;
  std::vector<std::string> without_latency{};  ///< if that is the reason: see model::Assessment
};

enum class DataDamage : std::uint8_t { kNone, kRolledBack, kLost };

/// The answer to Requests::recovery.
struct Recovery {
  DataDamage damage = DataDamage::kNone;
  model::Advice step{};  ///< how to get the data back
};

/// Leases that expired because the cluster was slow or unavailable.
struct ExpiredLeases {
  std::int64_t count = 0;
  WallTime since{};  ///< when the first one did
};

struct Input {
  collect::MonitoringOptions monitoring{};  ///< with the intervals that are in effect
  bool is_overloaded = false;              ///< the monitor asks less often than it is configured to
  model::Observation seen{};               ///< has the time
  std::vector<model::MemberView> views{};  ///< same order as seen.members
  /// For users' rules. A recording leaves them out, since a replay has the default rules.
  alert::LiveSource::Members series{};
  std::shared_ptr<const Reports> reports{};  ///< null: none

  model::MaintenancePtr maintenance{};  ///< the one that runs, with its progress so far
  std::string other_work{};             ///< "A repair is running"; empty: none

  /// nullopt: there is no part that knows the backups.
  std::optional<Recovery> recovery{};
  std::vector<ExpiredLeases> expired_leases{};  ///< since the last evaluation
  std::int64_t lost_revision = 0;               ///< 0: no news; see collect::note_lost_revision()
  std::string accepted_loss{};                  ///< see collect::note_accepted_loss()
};

}  // namespace etcdmon::evaluation

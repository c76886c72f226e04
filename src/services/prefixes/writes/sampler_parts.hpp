// prefixes/writes/sampler_parts.hpp: what the sampling of writes uses of the monitor.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "alert/rules/leading_writes.hpp"
#include "alert/rules/risen_reads.hpp"
#include "alert/rules/rule_input.hpp"
#include "etcd/watch_observer.hpp"
#include "interfaces/connection_source.hpp"
#include "interfaces/view_source.hpp"
#include "net/resolver.hpp"
#include "prefixes/clients/lease_expiry.hpp"
#include "prefixes/settings.hpp"
#include "store/state_writer.hpp"

namespace etcdmon::prefixes {

/// Everything outlives the sampler.
struct SamplerParts {
  Executor executor;
  const KeyUsageSettings& settings;
  const bool& keeps_keys;  ///< `api.keys`: whole keys may be tokens
  const interfaces::ViewSource& views;
  const interfaces::ConnectionSource& connections;
  net::Resolver& resolver;
  store::StateStore& store;
  store::StateWriter& writer;
  bool has_state_file = true;  ///< false: `store` is in memory
  /// Keeps the samples out of the member's metrics. May return null.
  std::function<std::shared_ptr<etcd::WatchObserver>(const std::string& cluster, MemberId)>
      observer;
  /// Other work on a cluster, such as "a benchmark is running". Empty: none.
  std::function<std::string(const std::string& cluster)> work_in_progress;
  /// See alert::Circumstances.
  std::function<void(const std::string& cluster, const alert::LeadingWrites& recent,
                     const alert::LeadingWrites& retained)>
      on_leading_writes;
  /// Receives the finding of PrefixGrowth about rapid growth; nullopt: it has ended.
  std::function<void(const std::string& cluster, std::optional<alert::Finding>)> on_rapid_growth;
  /// Whether the monitor is reading all keys of a cluster.
  std::function<bool(const std::string& cluster)> counts_keys{};
  /// See alert::Circumstances.
  std::function<void(const std::string& cluster, const alert::RisenReads&)> on_risen_reads{};
  /// Receives each expiry once, with its finding for the rule LeasesExpired.
  std::function<void(const std::string& cluster, const LeaseExpiry&, alert::Finding)>
      on_lease_expiry{};
  /// Receives MissingClients::finding() when it changes.
  std::function<void(const std::string& cluster, const std::optional<alert::Finding>&)>
      on_missing_clients{};
  Logger logger;
};

}  // namespace etcdmon::prefixes

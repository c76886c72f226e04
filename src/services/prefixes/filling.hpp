// prefixes/filling.hpp: finds out which keys fill a database that is nearly full, so that no
// operator compacts and defragments in vain.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "alert/cause/facts.hpp"
#include "alert/rules/leading_writes.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "model/cluster_view.hpp"
#include "prefixes/scan/scanner.hpp"

namespace etcdmon::etcd {
class ClusterConnection;
}

namespace etcdmon::prefixes {

/// The prefix with the most data.
struct LargestPrefix {
  /// "/registry/events/payments/", and never "/". Empty: keys that lie directly below the root or
  /// have no slash, or the database has no keys.
  std::string prefix{};
  std::int64_t keys = 0;
  std::int64_t bytes = 0;  ///< of keys and values; estimated from some of them
  std::string writer{};    ///< the Kubernetes component that wrote most of these; empty: unknown
  std::int64_t total = 0;  ///< bytes of all keys and values; estimated

  bool operator==(const LargestPrefix&) const = default;
};

/// Sends up to two requests for each resource of Kubernetes, or for each prefix of two path
/// segments; each reads at most 20 values from one member, without the quorum.
/// Errors: those of `read`.
Task<Result<LargestPrefix>> find_largest_prefix(ReadKeys read);

/// The revision up to which a member has compacted the history; 0: none has, or it is unknown.
std::int64_t compacted_revision(const model::Observation& seen);

/// Also true if the database is full.
bool is_nearly_full(const model::ClusterView& view);
/// Whether the database is nearly full, and a defragmentation would free little.
bool may_be_filled_by_keys(const model::ClusterView& view);
/// The same, or the database is full.
bool needs_filling(const model::ClusterView& view);

/// The database at the time when its keys were read. The result is valid while that has not
/// changed.
class FillingEvidence {
 public:
  explicit FillingEvidence(const model::ClusterView& view);

  /// Whether the keys should be read again. `has_result`: keys that fill it were found.
  bool is_outdated(const model::ClusterView& view, bool has_result) const;

 private:
  SteadyTime at_;
  double keys_;
  double in_use_;
  std::int64_t revision_;
  bool is_full_;
};

/// nullopt: a compaction would free space, since the keys are much smaller than the `in_use` bytes.
/// If they are only a small part of those, the result says just that.
std::optional<alert::Filling> describe_filling(const LargestPrefix& found, std::uint64_t in_use);

/// Sends some small reads to a member. nullopt: the keys cannot be read, or as for
/// describe_filling().
Task<std::optional<alert::Filling>> find_filling(etcd::ClusterConnection& connection,
                                                 model::ClusterViewPtr view);

/// For a command, which has no history of writes: takes one sample. Names its keys only if such
/// writes, repeated in all revisions since the last compaction, account for the size of the
/// database.
Task<alert::LeadingWrites> sample_retained_writes(etcd::ClusterConnection& connection,
                                                  model::ClusterViewPtr view);

}  // namespace etcdmon::prefixes

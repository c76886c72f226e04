// prefixes/prefix_reader.hpp: reads all keys of a cluster once, and counts them by prefix.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "etcd/kv.hpp"
#include "prefixes/key_count.hpp"
#include "prefixes/scan/page_plans.hpp"

namespace etcdmon::prefixes {

/// The revisions that a cluster had in the last minutes.
class RecentRevisions {
 public:
  struct Mark {
    SteadyTime at{};
    std::int64_t revision = 0;
  };

  void add(Mark mark);
  /// The newest one that is at least two minutes old; nullopt: there is none. Younger ones would
  /// miss rare writes, older ones may be compacted.
  std::optional<Mark> before(SteadyTime now) const;

 private:
  std::deque<Mark> marks_{};
};

/// Reads from one member in small pages, without the quorum.
///
/// The member works for it a tenth of the time at most: each page is followed by a pause of nine
/// times its duration. Values are only measured.
///
/// Threads:  the loop only.
/// Lifetime: outlives read(); so do the connection, the revisions and the count.
/// Errors:   those of Kv::get; kFailedPrecondition: `obstacle` returned a text. A later reader of
///           the same count continues after the last page.
class PrefixReader {
 public:
  struct Options {
    std::uint64_t bytes_per_second = 0;
    /// Called before each page. Why nothing may be read now: "the cluster is unhealthy"; empty: it
    /// may.
    std::function<std::string()> obstacle{};
    /// For a member that every write waits for: smaller pages, and a twentieth of its time.
    bool is_gentle = false;
  };

  PrefixReader(etcd::ClusterConnection& connection, const RecentRevisions& revisions,
               KeyCount& count, Options options);

  /// Reads all keys that `count` lacks.
  Task<Result<void>> read();

  /// The cost so far.
  struct Cost {
    std::int64_t requests = 0;
    std::int64_t bytes = 0;  ///< of all responses
    Duration busy{0};        ///< time until the responses were complete
  };
  const Cost& cost() const { return cost_; }

 private:
  Task<Result<wire::RangeResponse>> request(etcd::GetOptions options);
  /// Adds the keys of a page, with the writes since a recent revision.
  Task<> add(wire::RangeResponse page);
  Task<> pause(Duration busy, std::int64_t bytes) const;

  etcd::Kv kv_;
  const RecentRevisions& revisions_;
  KeyCount& count_;
  Options options_;
  SmallPages pages_;
  Cost cost_{};
};

}  // namespace etcdmon::prefixes

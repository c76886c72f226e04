// recovery/notices/deletion.hpp: the deletions that were noticed in a cluster. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "recovery/notices/key_counts.hpp"

namespace etcdmon::recovery {

/// A mass deletion, or that of a Kubernetes namespace or custom resource definition.
struct NoticedDeletion {
  std::string target{};  ///< "namespace/shop", "crd/widgets.example.com"; empty: a mass deletion
  WallTime from{};
  WallTime until{};
  std::int64_t intact_revision = 0;  ///< nothing was deleted yet
  std::int64_t revision = 0;         ///< at which it was noticed
  /// etcd no longer has `intact_revision`.
  bool is_compacted = false;
  bool was_saved = false;    ///< its backup is not taken again after it has expired
  bool is_over = false;      ///< its alert has ended
  std::string cluster_id{};  ///< in hex, of the cluster that has these revisions; empty: unknown

  // Only of a mass deletion.
  std::int64_t keys = 0;
  std::int64_t keys_before = 0;
  std::int64_t transient_before = 0;    ///< the part of `keys_before` that is meant to disappear
  double percent = 0;                   ///< the value of the rule KeysDeleted
  std::vector<std::string> prefixes{};  ///< that lost the most keys; empty: unknown
  bool has_other_prefixes = false;
  std::string folder{};                   ///< had all of the deleted keys; empty: none is known
  std::optional<WallTime> restored_at{};  ///< when all deleted keys were seen again

  bool is_mass() const { return target.empty(); }
  bool is_of_namespace() const { return target.starts_with("namespace/"); }
  std::int64_t lasting_before() const { return keys_before - transient_before; }
  bool operator==(const NoticedDeletion&) const = default;
};

/// What a comparison of the keys before and after a fall has found.
struct Losses {
  struct Prefix {
    std::string name{};
    std::int64_t keys = 0;
  };
  std::int64_t total = 0;             ///< less the keys that were created
  std::int64_t transient = 0;         ///< keys that are meant to disappear
  std::vector<Prefix> prefixes{};     ///< of the others; may be incomplete
  std::int64_t transient_before = 0;  ///< such keys before the fall, as far as they were counted
  std::string folder{};               ///< as in NoticedDeletion
};

/// The part of a fall that was not expected. `losses` nullopt: the keys could not be read.
NoticedDeletion deletion_of(const Fall& fall, const std::optional<Losses>& losses);

/// What state.db keeps for a cluster.
struct DeletionLog {
  /// Of mass deletions, and separately of the others.
  static constexpr std::size_t kMaxDeletions = 50;

  struct Attempt {
    WallTime at{};
    bool is_mass = false;
    bool operator==(const Attempt&) const = default;
  };

  std::vector<NoticedDeletion> deletions{};  ///< oldest first
  std::vector<Attempt> attempts{};           ///< to take a backup
  std::vector<backup::Drain> drains{};       ///< recent mass deletions, including the regular ones

  /// False: it is known, continues the last one, or is a queue that drains regularly.
  bool add(NoticedDeletion deletion);

  std::string to_json() const;
  /// Errors: kDataLoss.
  static Result<DeletionLog> parse(std::string_view text);
  bool operator==(const DeletionLog&) const = default;
};

}  // namespace etcdmon::recovery

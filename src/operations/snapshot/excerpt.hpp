// snapshot/excerpt.hpp: a database in etcd's format that has only some of a cluster's keys.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "snapshot/bolt_writer.hpp"
#include "snapshot/key_log.hpp"

namespace etcdmon::snapshot {

struct ExcerptFacts {
  std::int64_t revision = 0;
  std::int64_t compact_revision = 0;
  /// Bounds of the Raft index that a member had applied at `revision`; 0: unknown.
  std::int64_t min_raft_index = 0;
  std::int64_t max_raft_index = 0;
  /// In this range, a key that the excerpt lacks did not exist. An empty key: there is none.
  etcd::KeyRange whole_range{};
  /// Versions that were replaced or deleted up to this revision may be missing; 0: none are.
  std::int64_t skipped_until = 0;
};

/// `entries`: in any order; duplicates are dropped. Returns what BoltWriter::finish() returns.
/// Errors: those of `append`.
Result<std::string> write_excerpt(std::vector<KeyEntry> entries, const ExcerptFacts& facts,
                                  BoltWriter::Append append);

/// nullopt: `log` is a whole database.
std::optional<ExcerptFacts> excerpt_facts_of(const KeyLog& log);

}  // namespace etcdmon::snapshot

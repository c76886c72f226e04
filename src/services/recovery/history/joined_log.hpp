// recovery/history/joined_log.hpp: the changes in a database file, continued by those of the change
// log.
#pragma once

#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "snapshot/key_log.hpp"

namespace etcdmon::recovery {

class ChangeSpool;

/// Answers like a snapshot::KeyLog of a member that has applied both.
///
/// Lifetime: the bytes of the file must outlive it and all entries that it returns.
class JoinedLog {
 public:
  using Visitor = snapshot::KeyLog::Visitor;
  using Position = snapshot::KeyLog::Position;

  explicit JoinedLog(const snapshot::KeyLog& base) : JoinedLog(base, nullptr, base.revision()) {}
  /// `changes`: from after `base` up to `revision`. Without them, `revision` may be an earlier one.
  JoinedLog(const snapshot::KeyLog& base, std::shared_ptr<const ChangeSpool> changes,
            std::int64_t revision)
      : base_(base), changes_(std::move(changes)), revision_(revision) {}

  const snapshot::KeyLog& base() const { return base_; }
  bool has_changes() const { return changes_ != nullptr; }
  /// Of the changes; empty: there are none.
  std::string_view change_bytes() const;

  std::int64_t revision() const { return revision_; }
  std::int64_t compact_revision() const { return base_.compact_revision(); }
  Result<std::int64_t> readable_revision(std::int64_t revision) const;
  Result<void> visit(const etcd::KeyRange& range, const Visitor& visit) const;
  Result<std::vector<Position>> keys_at(const etcd::KeyRange& range, std::int64_t revision,
                                        const Visitor& on_old = {}) const;
  snapshot::KeyEntry at(Position position) const;

 private:
  void visit_changes(const etcd::KeyRange& range, const Visitor& visit) const;

  snapshot::KeyLog base_;
  std::shared_ptr<const ChangeSpool> changes_;
  std::int64_t revision_;
};

bool range_has(const etcd::KeyRange& range, std::string_view key);

}  // namespace etcdmon::recovery

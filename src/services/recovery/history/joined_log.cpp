#include "recovery/history/joined_log.hpp"

#include <algorithm>
#include <unordered_map>

#include <fmt/format.h>

#include "recovery/history/change_spool.hpp"

namespace etcdmon::recovery {

namespace {

// Marks the positions of changes. Those in a file are below its size.
constexpr JoinedLog::Position kInSpool = JoinedLog::Position{1} << 63U;

}  // namespace

bool range_has(const etcd::KeyRange& range, std::string_view key) {
  if (range.end.empty()) return key == range.key;
  return key >= range.key && (key < range.end || range.end == std::string_view("\0", 1));
}

std::string_view JoinedLog::change_bytes() const {
  return changes_ ? changes_->bytes() : std::string_view();
}

Result<std::int64_t> JoinedLog::readable_revision(std::int64_t revision) const {
  if (revision <= 0) return revision_;
  if (revision >= compact_revision() && revision <= revision_) return revision;
  if (revision_ == base_.revision()) return base_.readable_revision(revision);
  return Error{ErrorCode::kOutOfRange,
               fmt::format("revision {} {}: the history has revisions {} to {}", revision,
                           revision > revision_ ? "is a future revision" : "has been compacted",
                           std::max<std::int64_t>(1, compact_revision()), revision_)};
}

void JoinedLog::visit_changes(const etcd::KeyRange& range, const Visitor& visit) const {
  if (!changes_) return;
  for (const auto offset : changes_->offsets()) {
    auto entry = changes_->at(offset);
    entry.position = offset | kInSpool;
    if (range_has(range, entry.key)) visit(entry);
  }
}

Result<void> JoinedLog::visit(const etcd::KeyRange& range, const Visitor& visit) const {
  if (revision_ < base_.revision()) {
    return base_.visit(range, [&](const snapshot::KeyEntry& entry) {
      if (entry.revision <= revision_) visit(entry);
    });
  }
  auto done = base_.visit(range, visit);
  if (done) visit_changes(range, visit);
  return done;
}

Result<std::vector<JoinedLog::Position>> JoinedLog::keys_at(const etcd::KeyRange& range,
                                                            std::int64_t revision,
                                                            const Visitor& on_old) const {
  ETCDMON_TRY(const auto last, readable_revision(revision));
  ETCDMON_TRY(auto found, base_.keys_at(range, std::min(last, base_.revision()), on_old));
  const auto replace = [&](Position old) {
    if (on_old) on_old(at(old));
  };
  std::unordered_map<std::string_view, Position> newest;
  visit_changes(range, [&](const snapshot::KeyEntry& entry) {
    if (entry.revision > last) return;
    const auto [known, is_new] = newest.try_emplace(entry.key, entry.position);
    if (!is_new) replace(std::exchange(known->second, entry.position));
  });
  if (newest.empty()) return found;
  std::erase_if(found, [&](Position position) {
    const bool is_replaced = newest.contains(base_.at(position).key);
    if (is_replaced) replace(position);
    return is_replaced;
  });
  for (const auto& each : newest) {
    if (at(each.second).is_deletion) {
      replace(each.second);
    } else {
      found.push_back(each.second);
    }
  }
  return found;
}

snapshot::KeyEntry JoinedLog::at(Position position) const {
  return (position & kInSpool) == 0 ? base_.at(position) : changes_->at(position & ~kInSpool);
}

}  // namespace etcdmon::recovery

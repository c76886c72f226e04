// store/testing/lossy_database.hpp: a model of the fleet's tables that can lose its newest writes.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "store/fleet/lease.hpp"
#include "store/fleet/ledger.hpp"
#include "store/testing/memory_records.hpp"

namespace etcdmon::store::simulation {

using Rows = std::map<Key, std::optional<Value>>;  // nullopt: deleted

struct Request {
  enum class Kind : std::uint8_t { kRead, kCopy, kTake, kWrite, kChecksums, kBuckets, kUpload };
  Kind kind = Kind::kRead;
  double asked = 0;
  double runs_at = 0;  // infinity: it is lost
  bool reply_is_lost = false;
  double arrives_at = 0;  // 0: not executed yet
  OwnerRow row{};         // that the sender knows; then the one in the database
  std::string holder{};
  std::int64_t beat = 0;  // kCopy: that of the copy; kTake: the last one; kWrite: remove_before
  Rows rows{};
  LedgerEntries ledger{};  // to be stored; kBuckets: the reply
  Ledger::Checksums checksums{};
  std::vector<std::size_t> buckets{};
  bool keeps_state = false;  // kTake: with the local state
  bool is_step = false;      // a repair waits for it
  bool accepted = false;
};

class LossyDatabase {
 public:
  explicit LossyDatabase(std::vector<std::string>& faults) : faults_(faults) {}

  double down_until = 0;

  const OwnerRow& row() const { return log_.back().row; }
  const LedgerEntries& ledger() const { return log_.back().ledger->entries; }

  void run(double now, Request& request) {
    using enum Request::Kind;
    if (!request.ledger.empty()) store(now, request.ledger);
    if ((request.kind == kTake || request.kind == kWrite) && row() == request.row)
      commit(now, request);
    if (request.kind == kCopy)
      for (const auto& [key, row] : *log_.back().rows)
        if (row.beat > request.beat) request.rows[key] = row.value;
    if (request.kind == kChecksums) request.checksums = log_.back().ledger->checksums;
    if (request.kind == kBuckets)
      for (const auto& [subject, entry] : ledger())
        if (std::ranges::binary_search(request.buckets, Ledger::bucket_of(subject)))
          request.ledger.emplace(subject, entry);
    request.row = row();
  }

  // The promoted replica, or the dump, lacks the newest writes.
  void fail_over(double now, double lag, double outage) {
    while (log_.size() > 1 && log_.back().at > now - lag) log_.pop_back();
    down_until = now + outage;
  }

 private:
  struct Row {
    std::int64_t beat = 0;
    std::optional<Value> value{};
  };
  struct LedgerRows {
    LedgerEntries entries{};
    Ledger::Checksums checksums{};
  };
  /// All tables after a write. Those that it has not changed are shared.
  struct Tables {
    double at = 0;
    OwnerRow row{};
    std::shared_ptr<const std::map<Key, Row>> rows = std::make_shared<std::map<Key, Row>>();
    std::shared_ptr<const LedgerRows> ledger = std::make_shared<LedgerRows>();
  };

  // PostgreSQL compares the texts.
  void store(double now, const LedgerEntries& entries) {
    auto ledger = std::make_shared<LedgerRows>(*log_.back().ledger);
    for (const auto& [subject, entry] : entries) {
      const auto old = ledger->entries.find(subject);
      const bool is_known = old != ledger->entries.end();
      if (is_known && to_text(entry) <= to_text(old->second)) continue;
      auto& sum = ledger->checksums[Ledger::bucket_of(subject)];
      if (is_known) sum -= Ledger::checksum(subject, old->second);
      sum += Ledger::checksum(subject, entry);
      ledger->entries[subject] = entry;
    }
    auto next = log_.back();
    next.at = now;
    next.ledger = std::move(ledger);
    log_.push_back(std::move(next));
  }

  void commit(double now, Request& request) {
    request.accepted = true;
    auto next = log_.back();
    next.at = now;
    if (request.kind == Request::Kind::kTake) {
      next.row = {.holder = request.holder, .beat = std::max(row().beat, request.beat) + 1};
      return log_.push_back(std::move(next));
    }
    if (request.asked < newest_[row().holder]) faults_.emplace_back("accepted an older write");
    newest_[row().holder] = request.asked;
    ++next.row.beat;
    if (!request.rows.empty() || request.beat > 0) {
      auto rows = std::make_shared<std::map<Key, Row>>(*next.rows);
      for (const auto& [key, value] : request.rows) (*rows)[key] = {next.row.beat, value};
      for (auto& [key, row] : *rows)
        if (row.beat < request.beat && row.value && key.table != Table::kAudit)
          row = {next.row.beat, std::nullopt};
      next.rows = std::move(rows);
    }
    log_.push_back(std::move(next));
  }

  std::vector<std::string>& faults_;
  std::vector<Tables> log_{Tables()};
  std::map<std::string, double> newest_;
};

}  // namespace etcdmon::store::simulation

// store/testing/memory_records.hpp: a model of state.db.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "store/fleet/record_table.hpp"

namespace etcdmon::store::simulation {

/// In the order in which they are copied.
enum class Table : std::uint8_t { kOutbox, kAlert, kRecord, kAudit };

struct Key {
  Table table = Table::kRecord;
  int number = 0;
  std::string name{};  ///< of a record: "KIND KEY"

  bool operator<(const Key& other) const {
    if (table != other.table) return table < other.table;
    return table == Table::kRecord ? name < other.name : number < other.number;
  }
};

struct Value {
  std::int64_t at = 0;  ///< of an audit entry; when an alert began, in milliseconds
  bool flag = false;    ///< an alert was sent; an audit entry is that of a removal
  std::string body{};   ///< of a record; "KIND KEY" of an audit entry

  bool operator==(const Value&) const = default;
};

struct State {
  std::map<Key, Value> rows{};
  std::set<Key> dirty{};  ///< not stored in the database yet

  void put(const Key& key, std::optional<Value> value) {
    if (value)
      rows[key] = *std::move(value);
    else
      rows.erase(key);
    dirty.insert(key);
  }
};

class MemoryRecords final : public RecordTable {
 public:
  explicit MemoryRecords(std::shared_ptr<State> state) : state_(std::move(state)) {}

  std::optional<std::string> find(std::string_view kind, std::string_view key) override {
    const auto found = state_->rows.find(key_of(kind, key));
    return found == state_->rows.end() ? std::nullopt : std::optional(found->second.body);
  }
  std::map<std::string, std::string> list(std::string_view kind, std::string_view prefix) override {
    std::map<std::string, std::string> bodies;
    const auto first = key_of(kind, prefix);
    for (auto at = state_->rows.lower_bound(first);
         at != state_->rows.end() && at->first.name.starts_with(first.name); ++at)
      bodies.emplace(at->first.name.substr(kind.size() + 1), at->second.body);
    return bodies;
  }
  void put(std::string_view kind, std::string_view key, std::string_view body) override {
    state_->put(key_of(kind, key), Value{.body = std::string(body)});
  }
  void remove(std::string_view kind, std::string_view key) override {
    state_->put(key_of(kind, key), std::nullopt);
  }
  AuditTrail audit_trail() override {
    AuditTrail trail;
    for (auto at = state_->rows.lower_bound({Table::kAudit}); at != state_->rows.end(); ++at) {
      const auto& [time, is_removal, record] = at->second;
      trail.newest = std::max(trail.newest, time);
      if (!record.starts_with("user ") && !record.starts_with("api_token ")) continue;
      const auto space = record.find(' ');
      auto& account = trail.accounts[{record.substr(0, space), record.substr(space + 1)}];
      account = {std::max(account.changed, time), is_removal};
    }
    return trail;
  }

  void add_audit_entry(std::string_view kind, std::string_view key, std::int64_t at,
                       bool is_removal) {
    const auto& rows = state_->rows;
    const bool has_entries = !rows.empty() && rows.rbegin()->first.table == Table::kAudit;
    state_->put({Table::kAudit, has_entries ? rows.rbegin()->first.number + 1 : 1},
                Value{at, is_removal, key_of(kind, key).name});
  }

 private:
  static Key key_of(std::string_view kind, std::string_view key) {
    return {.name = std::string(kind).append(" ").append(key)};
  }

  std::shared_ptr<State> state_;
};

}  // namespace etcdmon::store::simulation

// store/testing/lossy_database.hpp: a model of the fleet's tables that can lose its newest writes.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "store/fleet/lease.hpp"

namespace etcdmon::store::simulation {

struct Value {
  double since = 0;
  bool sent = false;
  bool operator==(const Value&) const = default;
};
enum class Table : std::uint8_t { kOutbox, kAlert, kSilence };
using Key = std::pair<Table, int>;
using State = std::map<Key, Value>;

struct Row {
  std::int64_t beat = 0;
  std::optional<Value> value{};  // nullopt: deleted
};

struct Request {
  enum class Kind : std::uint8_t { kRead, kCopy, kTake, kWrite };
  Kind kind = Kind::kRead;
  double asked = 0;
  double runs_at = 0;  // infinity: it is lost
  bool reply_is_lost = false;
  double arrives_at = 0;  // 0: not executed yet
  OwnerRow row{};         // that the sender knows; then the one in the database
  std::string holder{};
  std::int64_t after = 0;  // kCopy: the last beat of the copy
  std::map<Key, std::optional<Value>> rows{};
  bool has_all = false;      // kWrite: rows of earlier owners are deleted
  bool keeps_state = false;  // kTake: the local state is newer than all copies
  std::int64_t changed = 0;  // kTake: the beat of its last change; kCopy: of the newest row
  bool is_step = false;      // a repair waits for it
  bool accepted = false;
};

class LossyDatabase {
 public:
  explicit LossyDatabase(std::vector<std::string>& faults) : faults_(faults) {}

  double down_until = 0;

  void run(double now, Request& request) {
    if (request.kind == Request::Kind::kTake && row_ == request.row) {
      request.accepted = true;
      commit(now, request.holder, request);
    }
    if (request.kind == Request::Kind::kWrite && row_ == request.row) {
      if (request.asked < newest_[row_.holder]) faults_.push_back("accepted an older write");
      newest_[row_.holder] = request.asked;
      request.accepted = true;
      commit(now, row_.holder, request);
    }
    if (request.kind == Request::Kind::kCopy) {
      for (const auto& [key, row] : rows_) {
        if (row.beat > request.after) request.rows[key] = row.value;
        request.changed = std::max(request.changed, row.beat);
      }
    }
    request.row = row_;
  }

  // The promoted replica has not received the newest writes.
  void fail_over(double now, double lag, double outage) {
    for (; !log_.empty() && log_.back().at > now - lag; log_.pop_back()) {
      row_ = log_.back().row;
      for (const auto& [key, row] : log_.back().rows) {
        if (row)
          rows_[key] = *row;
        else
          rows_.erase(key);
      }
    }
    down_until = now + outage;
  }

 private:
  struct Before {
    double at;
    OwnerRow row;
    std::map<Key, std::optional<Row>> rows;
  };

  void commit(double now, const std::string& holder, const Request& request) {
    Before before{now, row_, {}};
    const bool is_take = request.kind == Request::Kind::kTake;
    const bool is_incomplete =
        is_take ? request.changed > row_.beat || (request.changed > 0 && row_.is_incomplete)
                : row_.is_incomplete && !request.has_all;
    row_ = {.holder = holder,
            .beat = std::max(row_.beat, request.changed) + 1,
            .is_incomplete = is_incomplete};
    const auto put = [&](const Key& key, std::optional<Value> value) {
      const auto old = rows_.find(key);
      before.rows.emplace(key, old == rows_.end() ? std::nullopt : std::optional(old->second));
      rows_[key] = {row_.beat, value};
    };
    for (const auto& [key, value] : request.rows) put(key, value);
    if (request.has_all)
      for (const auto& [key, row] : std::map(rows_))
        if (row.value && !request.rows.contains(key)) put(key, {});
    log_.push_back(std::move(before));
  }

  std::vector<std::string>& faults_;
  OwnerRow row_;
  std::map<Key, Row> rows_;
  std::deque<Before> log_;
  std::map<std::string, double> newest_;
};

}  // namespace etcdmon::store::simulation

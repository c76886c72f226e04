// store/fleet/record_table.hpp: the part of state.db that the ledger reads and writes.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace etcdmon::store {

/// What the audit log says about the changes that people have made. Times are in nanoseconds.
struct AuditTrail {
  struct Account {
    std::int64_t changed = 0;  ///< the latest time of a command
    bool was_removed = false;  ///< by the last command
  };
  std::int64_t newest = 0;  ///< of all entries
  /// By the kind and key of the record.
  std::map<std::pair<std::string, std::string>, Account> accounts{};
};

/// The table `record`. Kinds are named as in the file.
///
/// Errors: an implementation that can fail keeps the error, and its user discards all results.
class RecordTable {
 public:
  virtual ~RecordTable() = default;

  virtual std::optional<std::string> find(std::string_view kind, std::string_view key) = 0;
  /// The bodies by key, of those keys that begin with `prefix`.
  virtual std::map<std::string, std::string> list(std::string_view kind,
                                                  std::string_view prefix) = 0;
  virtual void put(std::string_view kind, std::string_view key, std::string_view body) = 0;
  virtual void remove(std::string_view kind, std::string_view key) = 0;
  /// Reads the whole audit log.
  virtual AuditTrail audit_trail() = 0;
};

}  // namespace etcdmon::store

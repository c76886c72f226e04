// store/state_file.hpp: checks, copies and repairs state.db, for commands.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "store/state_store.hpp"

namespace etcdmon::store {

struct StateTable {
  std::string name;
  std::uint64_t rows = 0;
  bool complete = true;  ///< false: some rows are unreadable
};

/// Reads the whole file. A monitor may use it at the same time.
/// Errors: kNotFound; kDataLoss: the file is damaged; kFailedPrecondition: it is another database.
Result<std::vector<StateTable>> check_state(const std::string& path);

enum class IfExists : std::uint8_t { kRefuse, kReplace };
/// Copies the file. A monitor may use it at the same time.
/// Errors: those of check_state(), and those of writing to `to`; kAlreadyExists;
/// kFailedPrecondition: `to` is a working file of this monitor or of another one.
Result<void> copy_state(const std::string& path, const std::string& to, IfExists if_exists);

struct RepairResult {
  std::string aside;  ///< new name of the damaged file; empty: it was not damaged
  std::vector<StateTable> tables;
};
/// Copies every readable row into a new file, which replaces the damaged one.
/// Errors: kNotFound; kUnavailable: a monitor uses the file; kFailedPrecondition: it was written by
/// a newer version, or is another database.
Result<RepairResult> repair_state(const std::string& path, WallTime now);

struct RestoredState {
  std::string aside;               ///< new name of the replaced file; empty: there was none
  std::vector<StateTable> tables;  ///< of the restored file
  std::vector<Record> accounts{};  ///< its users and tokens
  /// Those of the replaced file; nullopt: it was missing or unreadable.
  std::optional<std::vector<Record>> replaced_accounts{};
  /// Its silences that have not expired, unless the replaced file had them unchanged.
  std::vector<std::string> returned_silences{};
};
/// Replaces the file by a copy of `from`. The old file and its logs are kept under another name.
/// Errors: kNotFound, kDataLoss: `from` is missing or damaged, and nothing was changed;
/// kFailedPrecondition: it was written by a newer version, or is another database; kUnavailable: a
/// monitor uses the file.
Result<RestoredState> restore_state(const std::string& path, const std::string& from, WallTime now);

}  // namespace etcdmon::store

// store/fleet/record_versions.hpp: converts between the records of state.db and the ledger.
//
// The state.db of a fleet has a record of the kind "version" for each subject: the ledger entry
// that its other records show. Earlier releases copy these records and do not update them, so a
// record that differs from its version was changed by such a release.
#pragma once

#include <optional>
#include <string_view>

#include "base/clock.hpp"
#include "store/fleet/ledger.hpp"
#include "store/fleet/record_table.hpp"

namespace etcdmon::store {

/// Rows are copied in the order of their keys, so a version arrives after its record.
inline constexpr std::string_view kVersionKind = "version";

/// From now on, write_record() saves versions in this file. apply_ledger() does this too.
void begin_versions(RecordTable& table);

/// Replaces a record by `body`, or deletes it if that is nullopt, and saves the versions of the
/// subjects that this changes. Call it in a transaction.
void write_record(RecordTable& table, std::string_view kind, std::string_view key,
                  std::optional<std::string_view> body, WallTime now);

/// All versions, and entries for what earlier releases have changed.
LedgerEntries read_ledger(RecordTable& table);

/// Brings the records up to date with `entries`, which must include those of read_ledger().
/// Returns whether it has written anything.
bool apply_ledger(RecordTable& table, const LedgerEntries& entries, WallTime now);
/// Whether apply_ledger() would change what a running monitor uses. Only reads.
bool is_outdated_by(RecordTable& table, const LedgerEntries& entries, WallTime now);

}  // namespace etcdmon::store

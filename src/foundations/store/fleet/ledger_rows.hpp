// store/fleet/ledger_rows.hpp: the ledger in PostgreSQL.
//
// It is shard 0 of `fleet_state`, which earlier releases do not read. So an upgrade does not need
// the right to create tables, and every dump of the state has the ledger too. `tab` is the bucket,
// `key` the subject, `beat` the checksum, and `body` the text of the entry.
#pragma once

#include <cstddef>
#include <span>

#include "base/result.hpp"
#include "store/detail/fleet_database.hpp"
#include "store/fleet/ledger.hpp"

namespace etcdmon::store {

Result<Ledger::Checksums> read_ledger_checksums(detail::FleetDatabase& database);
Result<LedgerEntries> read_ledger_entries(detail::FleetDatabase& database,
                                          std::span<const std::size_t> buckets);
/// An entry replaces only a smaller one.
Result<void> store_ledger_entries(detail::FleetDatabase& database, const LedgerEntries& entries);
/// Leaves greater ones.
Result<void> delete_ledger_entries(detail::FleetDatabase& database, const LedgerEntries& entries);

}  // namespace etcdmon::store

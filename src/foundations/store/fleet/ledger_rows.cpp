#include "store/fleet/ledger_rows.hpp"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace etcdmon::store {

namespace {

std::int64_t bucket_number(std::size_t bucket) {
  return static_cast<std::int64_t>(bucket);
}

// The arrays of buckets, subjects, checksums and bodies.
detail::PgValues ledger_columns(const LedgerEntries& entries) {
  std::vector<std::string> bodies;
  for (const auto& [subject, entry] : entries) bodies.push_back(to_text(entry));
  detail::PgValues values;
  values.add_each(entries,
                  [](const auto& each) { return bucket_number(Ledger::bucket_of(each.first)); });
  values.add_each(entries, [](const auto& each) { return std::string_view(each.first); });
  values.add_each(entries,
                  [](const auto& each) { return Ledger::checksum(each.first, each.second); });
  values.add_each(bodies, &detail::as_bytea);
  return values;
}

}  // namespace

Result<Ledger::Checksums> read_ledger_checksums(detail::FleetDatabase& database) {
  ETCDMON_TRY(const auto rows, database.query("SELECT tab::bigint, sum(beat)::bigint FROM "
                                              "fleet_state WHERE shard=0 GROUP BY tab"));
  Ledger::Checksums checksums{};
  for (int i = 0; i < rows.rows(); ++i)
    if (const auto bucket = static_cast<std::size_t>(rows.number(i, 0)); bucket < checksums.size())
      checksums[bucket] = rows.number(i, 1);
  return checksums;
}

Result<LedgerEntries> read_ledger_entries(detail::FleetDatabase& database,
                                          std::span<const std::size_t> buckets) {
  detail::PgValues values;
  values.add_each(buckets, &bucket_number);
  ETCDMON_TRY(
      const auto rows,
      database.query("SELECT key, body FROM fleet_state WHERE shard=0 AND tab=ANY($1::text[])",
                     values));
  LedgerEntries entries;
  for (int i = 0; i < rows.rows(); ++i)
    if (auto entry = parse_ledger_entry(rows.text(i, 1)))
      entries.emplace(rows.text(i, 0), *std::move(entry));
  return entries;
}

// All monitors lock the rows in the order of their subjects, so they cannot deadlock.
Result<void> store_ledger_entries(detail::FleetDatabase& database, const LedgerEntries& entries) {
  if (entries.empty()) return {};
  return database.run(
      "INSERT INTO fleet_state AS s SELECT 0, r.bucket::text, r.key, r.checksum, r.body FROM "
      "unnest($1, $2, $3, $4) AS r(bucket, key, checksum, body) ON CONFLICT(shard, tab, key) DO "
      "UPDATE SET beat=excluded.beat, body=excluded.body WHERE excluded.body>s.body",
      ledger_columns(entries));
}

Result<void> delete_ledger_entries(detail::FleetDatabase& database, const LedgerEntries& entries) {
  if (entries.empty()) return {};
  return database.run(
      "DELETE FROM fleet_state s USING unnest($1, $2, $3, $4) AS r(bucket, key, checksum, body) "
      "WHERE s.shard=0 AND s.tab=r.bucket::text AND s.key=r.key AND s.body<=r.body",
      ledger_columns(entries));
}

}  // namespace etcdmon::store

#include "store/fleet/shared_ledger.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <optional>
#include <set>
#include <span>
#include <system_error>
#include <utility>

#include <nlohmann/json.hpp>

#include "store/detail/set_aside.hpp"
#include "store/detail/sqlite.hpp"
#include "store/fleet/ledger_subjects.hpp"
#include "store/fleet/record_versions.hpp"
#include "store/fleet/sqlite_records.hpp"

namespace etcdmon::store {

namespace {

using detail::Database;

// A statement must not delay the next renewal of the lease.
constexpr std::size_t kBucketsAtOnce = 8;

constexpr std::array kLedgerSteps = {
    "CREATE TABLE entry(subject TEXT PRIMARY KEY, body TEXT NOT NULL) WITHOUT ROWID"};

// `read` gets the records of one moment, although a monitor or a command may write.
template <class Read>
Result<std::invoke_result_t<Read, RecordTable&>> read_records(const std::string& path,
                                                              const Read& read) {
  ETCDMON_TRY(auto database, Database::open_to_read(path));
  if (auto begun = database.run("PRAGMA busy_timeout=1000; BEGIN"); !begun)
    return std::move(begun).error();
  SqliteRecords records(database);
  auto found = read(records);
  if (!records.status()) return records.status().error();
  return found;
}

}  // namespace

/// Threads: one at a time; functions block.
struct SharedLedger::Files {
  std::string state_path;
  Ledger ledger{};
  std::optional<Database> saved{};
  std::set<std::string> unsaved{};  ///< subjects
  LedgerEntries unchecked{};        ///< received, and not compared with state.db yet

  std::string path() const { return state_path + ".ledger"; }
  void add(const LedgerEntries& entries) { mark_unsaved(ledger.add(entries)); }
  void mark_unsaved(const LedgerEntries& entries) {
    for (const auto& [subject, entry] : entries) unsaved.insert(subject);
  }
  Result<void> load();
  Result<void> save();
  Result<void> read_state();
  Result<bool> apply();
  Ledger::Difference merge(const std::vector<std::size_t>& buckets, const LedgerEntries& stored);
};

Result<void> SharedLedger::Files::load() {
  // Exclusive access needs no file for shared memory, which a full disk would refuse.
  ETCDMON_TRY(auto database, Database::open(path()));
  if (auto made = detail::migrate(database, kLedgerSteps); !made) return made;
  LedgerEntries entries;
  {
    auto query = database.query("SELECT subject, body FROM entry");
    while (true) {
      ETCDMON_TRY(const bool has_row, query.step());
      if (!has_row) break;
      if (auto entry = parse_ledger_entry(query.text(1)))
        entries.emplace(query.text(0), *std::move(entry));
    }
  }
  ledger.add(entries);
  saved = std::move(database);
  return {};
}

Result<void> SharedLedger::Files::save() {
  auto done = saved ? Result<void>() : load();
  if (done && !unsaved.empty()) {
    done = saved->transaction([this]() -> Result<void> {
      for (const auto& subject : unsaved) {
        const auto known = ledger.entries().find(subject);
        const bool is_kept = known != ledger.entries().end();
        auto write = saved->query(is_kept ? "INSERT OR REPLACE INTO entry VALUES(?1, ?2)"
                                          : "DELETE FROM entry WHERE subject = ?1");
        write.bind(subject);
        if (is_kept) write.bind(to_text(known->second));
        if (auto written = write.run(); !written) return written;
      }
      return {};
    });
  }
  if (done) {
    unsaved.clear();
    return {};
  }
  // The next attempt begins a new file.
  if (done.error().code == ErrorCode::kDataLoss) {
    saved.reset();
    mark_unsaved(ledger.entries());
    static_cast<void>(detail::set_aside(path(), SystemClock{}.now().wall).has_value());
  }
  return with_context(std::move(done).error(), path());
}

Result<void> SharedLedger::Files::read_state() {
  std::error_code unknown;
  if (std::filesystem::exists(state_path, unknown)) {
    const auto entries = read_records(state_path, &read_ledger);
    if (entries)
      add(*entries);
    else if (is_retryable(entries.error().code))
      return with_context(entries.error(), state_path);
  }
  return save();
}

Result<bool> SharedLedger::Files::apply() {
  unchecked.clear();
  ETCDMON_TRY(auto database, Database::open(state_path, detail::Sharing::kShared));
  if (auto made = detail::migrate(database, detail::state_steps()); !made)
    return std::move(made).error();
  bool has_written = false;
  auto done = database.transaction([&]() -> Result<void> {
    SqliteRecords records(database);
    const auto own = read_ledger(records);
    if (!records.status()) return records.status();
    add(own);
    has_written = apply_ledger(records, ledger.entries(), SystemClock{}.now().wall);
    return records.status();
  });
  if (!done) return std::move(done).error();
  return has_written;
}

Ledger::Difference SharedLedger::Files::merge(const std::vector<std::size_t>& buckets,
                                              const LedgerEntries& stored) {
  auto difference = ledger.merge(buckets, stored);
  mark_unsaved(difference.received);
  mark_unsaved(difference.forgotten);
  for (const auto& [subject, entry] : difference.received)
    unchecked.insert_or_assign(subject, entry);
  for (const auto& [subject, entry] : difference.forgotten) unchecked.erase(subject);
  return difference;
}

SharedLedger::SharedLedger(std::string state_path)
    : files_(std::make_shared<Files>(Files{.state_path = std::move(state_path)})) {}

Result<void> SharedLedger::open(bool is_of_fleet) {
  detail::set_aside_foreign_log(files_->state_path, SystemClock{}.now().wall);
  if (!is_of_fleet) {
    std::error_code none;
    for (const auto* suffix : {"", "-wal"}) std::filesystem::remove(files_->path() + suffix, none);
    return {};
  }
  const auto loaded = files_->save();
  const auto read = files_->read_state();
  return loaded ? read : loaded;
}

Task<Result<void>> SharedLedger::read_state() {
  has_new_accounts_ = true;
  return pool_.run([files = files_] { return files->read_state(); });
}

Task<Result<void>> SharedLedger::exchange(OwnerTable& table) {
  const auto checksums = co_await table.ledger_checksums();
  if (!checksums) co_return checksums.error();
  auto compare = [files = files_, stored = *checksums] {
    return files->ledger.differing_buckets(stored);
  };
  const auto differing = co_await pool_.run(std::move(compare));
  if (!differing) co_return differing.error();
  Result<void> uploaded;
  for (std::size_t first = 0; first < differing->size(); first += kBucketsAtOnce) {
    const auto some =
        std::span(*differing).subspan(first, std::min(kBucketsAtOnce, differing->size() - first));
    std::vector<std::size_t> buckets(some.begin(), some.end());
    auto stored = co_await table.ledger_entries(buckets);
    if (!stored) co_return std::move(stored).error();
    auto merge = [files = files_, buckets = std::move(buckets), entries = *std::move(stored)] {
      return files->merge(buckets, entries);
    };
    auto difference = co_await pool_.run(std::move(merge));
    if (!difference) co_return std::move(difference).error();
    has_new_accounts_ = has_new_accounts_ || !difference->received.empty();
    // A PostgreSQL that refuses writes still has the other buckets.
    if (uploaded)
      uploaded = co_await table.update_ledger(std::move(difference->missing),
                                              std::move(difference->forgotten));
  }
  auto save = [files = files_] { return files->save(); };
  const auto saved = co_await pool_.run(std::move(save));
  if (!uploaded) co_return uploaded;
  co_return saved;
}

Task<Result<bool>> SharedLedger::apply() {
  return pool_.run([files = files_] { return files->apply(); });
}

Task<Result<bool>> SharedLedger::is_state_outdated() {
  return pool_.run([files = files_]() -> Result<bool> {
    if (files->unchecked.empty()) return false;
    auto outdated = read_records(files->state_path, [&files](RecordTable& records) {
      return is_outdated_by(records, files->unchecked, SystemClock{}.now().wall);
    });
    if (outdated) files->unchecked.clear();
    return outdated;
  });
}

Task<Result<std::vector<Record>>> SharedLedger::accounts() {
  has_new_accounts_ = false;
  return pool_.run([files = files_] {
    std::vector<Record> found;
    for (const auto& [subject, entry] : files->ledger.entries())
      if (is_account(subject) && !entry.value.empty())
        found.push_back({subject.starts_with("user/") ? Kind::kUser : Kind::kApiToken,
                         record_key_of(subject), entry.value});
    return found;
  });
}

LedgerEntries versions_in(const std::vector<StateRow>& rows) {
  LedgerEntries entries;
  for (const auto& row : rows) {
    if (row.table != "record" || !row.body.starts_with(R"(["version",)")) continue;
    const auto columns = nlohmann::json::parse(row.body, nullptr, false);
    if (!columns.is_array()) continue;
    if (auto entry = parse_ledger_entry(columns.at(2).get<std::string>()))
      entries.emplace(columns.at(1).get<std::string>(), *std::move(entry));
  }
  return entries;
}

bool concerns_accounts(const StateRow& row) {
  if (row.table == "audit") return row.body.find(R"("shell")") != std::string::npos;
  return row.table == "record" &&
         (row.key.starts_with(R"(["user",)") || row.key.starts_with(R"(["api_token",)"));
}

}  // namespace etcdmon::store

// store/fleet/ledger.hpp: what people have changed in a fleet, in a form that monitors can merge in
// any order. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace etcdmon::store {

/// One version of a subject, such as the token "ci". Of two versions, the greater one wins:
///
/// 1. `created` tells apart the tokens or users that have had one name. The later one replaces the
///    earlier one, and removing the earlier one does not affect it.
/// 2. A removal wins over every edit of what it has removed, whatever the clocks said.
/// 3. Of two edits, the later one wins.
///
/// Units: nanoseconds since 1970, never negative.
struct LedgerEntry {
  std::int64_t created = 0;  ///< 0: it has a unique id, or is older than the ledger
  bool is_removal = false;
  std::int64_t changed = 0;
  /// JSON. Empty: the subject does not exist. An ended silence or maintenance keeps its value.
  std::string value{};

  auto operator<=>(const LedgerEntry&) const = default;
};
/// Texts compare by byte as their entries do, so PostgreSQL can choose between them.
std::string to_text(const LedgerEntry& entry);
std::optional<LedgerEntry> parse_ledger_entry(std::string_view text);

/// By subject: a kind, a slash, and a name in ASCII, as in "api_token/ci".
using LedgerEntries = std::map<std::string, LedgerEntry, std::less<>>;

/// Whether the subject is a user or a token.
bool is_account(std::string_view subject);

/// The greatest version of each subject that a monitor knows.
///
/// Two ledgers are compared by the checksums of their buckets, so a monitor finds what PostgreSQL
/// has lost without remembering what it has sent.
class Ledger {
 public:
  /// Of each kind, only the newest entries are kept. Existing users and tokens are not counted.
  static constexpr std::size_t kMostOfKind = 10'000;
  static constexpr std::size_t kBuckets = 64;
  /// The sum of checksum() in each bucket.
  using Checksums = std::array<std::int64_t, kBuckets>;

  static std::size_t bucket_of(std::string_view subject);
  static std::int64_t checksum(std::string_view subject, const LedgerEntry& entry);

  /// The result of comparing some buckets with those in PostgreSQL.
  struct Difference {
    LedgerEntries received{};   ///< new here
    LedgerEntries missing{};    ///< PostgreSQL must store them
    LedgerEntries forgotten{};  ///< beyond kMostOfKind: PostgreSQL must delete them too
  };

  const LedgerEntries& entries() const { return entries_; }
  /// Keeps those that win, and returns them.
  LedgerEntries add(const LedgerEntries& entries);
  std::vector<std::size_t> differing_buckets(const Checksums& stored) const;
  /// `stored`: all entries that PostgreSQL has in `buckets`.
  Difference merge(std::span<const std::size_t> buckets, const LedgerEntries& stored);

 private:
  LedgerEntries forget_oldest();

  LedgerEntries entries_;
  Checksums checksums_{};
};

}  // namespace etcdmon::store

#include "snapshot/detail/stored_entry.hpp"

#include <optional>

namespace etcdmon::snapshot {

namespace {

// Main revision, '_', sub revision. Keys of deletions ('tombstones') have a 't' after that.
constexpr std::size_t kRevisionKey = 17;

// The fields of a serialized KeyValue: number and wire type.
constexpr std::uint64_t kKeyField = 1U << 3U | 2U;
constexpr std::uint64_t kCreateRevisionField = 2U << 3U;
constexpr std::uint64_t kVersionField = 4U << 3U;
constexpr std::uint64_t kValueField = 5U << 3U | 2U;
constexpr std::uint64_t kLeaseField = 6U << 3U;

// Removes a protobuf varint from the beginning of `rest`; nullopt: damaged.
std::optional<std::uint64_t> take_stored_varint(std::string_view& rest) {
  std::uint64_t value = 0;
  for (unsigned shift = 0; shift < 64; shift += 7) {
    if (rest.empty()) return std::nullopt;
    const auto byte = static_cast<std::uint8_t>(rest.front());
    rest.remove_prefix(1);
    value |= std::uint64_t{byte & 0x7FU} << shift;
    if ((byte & 0x80U) == 0) return value;
  }
  return std::nullopt;
}

bool read_entry_fields(std::string_view message, KeyEntry& entry) {
  while (!message.empty()) {
    const auto field = take_stored_varint(message);
    const auto number = take_stored_varint(message);  // the value itself, or the length of bytes
    if (!field || !number) return false;
    if (*field == kCreateRevisionField) entry.create_revision = static_cast<std::int64_t>(*number);
    if (*field == kVersionField) entry.version = static_cast<std::int64_t>(*number);
    if (*field == kLeaseField) entry.lease = static_cast<std::int64_t>(*number);
    if ((*field & 7U) == 0) continue;
    if ((*field & 7U) != 2 || *number > message.size()) return false;
    if (*field == kKeyField) entry.key = message.substr(0, *number);
    if (*field == kValueField) entry.value = message.substr(0, *number);
    message.remove_prefix(*number);
  }
  return true;
}

}  // namespace

std::int64_t main_revision(std::string_view revision) {
  std::uint64_t value = 0;
  for (const char c : revision.substr(0, 8)) value = value << 8U | static_cast<std::uint8_t>(c);
  return static_cast<std::int64_t>(value);
}

std::int64_t compaction_in(std::string_view key, std::string_view value) {
  return key == "finishedCompactRev" || key == "scheduledCompactRev" ? main_revision(value) : 0;
}

Result<KeyEntry> parse_key_entry(std::string_view revision, std::string_view message) {
  KeyEntry entry{.revision = main_revision(revision),
                 .is_deletion = revision.size() > kRevisionKey};
  if (revision.size() < kRevisionKey || entry.revision < 0)
    return Error{ErrorCode::kDataLoss, "damaged: an entry has no revision"};
  if (!read_entry_fields(message, entry))
    return Error{ErrorCode::kDataLoss,
                 "damaged: unreadable entry at revision " + std::to_string(entry.revision)};
  return entry;
}

}  // namespace etcdmon::snapshot

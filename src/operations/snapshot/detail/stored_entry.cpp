#include "snapshot/detail/stored_entry.hpp"

#include "snapshot/detail/varint.hpp"

namespace etcdmon::snapshot {

namespace {

// Main revision, '_', sub revision. Keys of deletions ('tombstones') have a 't' after that.
constexpr std::size_t kRevisionKey = 17;

// The fields of a serialized KeyValue: number and wire type.
constexpr std::uint64_t kKeyField = 1U << 3U | 2U;
constexpr std::uint64_t kCreateRevisionField = 2U << 3U;
constexpr std::uint64_t kModRevisionField = 3U << 3U;
constexpr std::uint64_t kVersionField = 4U << 3U;
constexpr std::uint64_t kValueField = 5U << 3U | 2U;
constexpr std::uint64_t kLeaseField = 6U << 3U;

bool read_entry_fields(std::string_view message, KeyEntry& entry) {
  while (!message.empty()) {
    const auto field = take_varint(message);
    const auto number = take_varint(message);  // the value itself, or the length of bytes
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

// Like protobuf, these omit a field that has its default value.
void append_number_field(std::string& message, std::uint64_t field, std::int64_t value) {
  if (value == 0) return;
  append_varint(message, field);
  append_varint(message, static_cast<std::uint64_t>(value));
}

void append_bytes_field(std::string& message, std::uint64_t field, std::string_view bytes) {
  append_number_field(message, field, static_cast<std::int64_t>(bytes.size()));
  message += bytes;
}

void append_big_endian(std::string& bytes, std::int64_t number) {
  for (int shift = 56; shift >= 0; shift -= 8) bytes += static_cast<char>(number >> shift);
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

void StoredItem::set_change(const KeyEntry& entry, std::int64_t sub_revision) {
  key.clear();
  value.clear();
  append_big_endian(key, entry.revision);
  key += '_';
  append_big_endian(key, sub_revision);
  append_bytes_field(value, kKeyField, entry.key);
  if (entry.is_deletion) {
    key += 't';
    return;
  }
  append_number_field(value, kCreateRevisionField, entry.create_revision);
  append_number_field(value, kModRevisionField, entry.revision);
  append_number_field(value, kVersionField, entry.version);
  append_bytes_field(value, kValueField, entry.value);
  append_number_field(value, kLeaseField, entry.lease);
}

std::string stored_revision(std::int64_t revision) {
  StoredItem item;
  item.set_change({.revision = revision}, 0);
  return item.key;
}

StoredItem stored_lease(std::int64_t id, std::int64_t ttl_seconds) {
  StoredItem item;
  append_big_endian(item.key, id);
  append_number_field(item.value, 1U << 3U, id);
  append_number_field(item.value, 2U << 3U, ttl_seconds);
  return item;
}

}  // namespace etcdmon::snapshot

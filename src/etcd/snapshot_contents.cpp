#include "etcd/snapshot_contents.hpp"

#include <algorithm>
#include <array>
#include <unordered_map>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/key_prefix.hpp"
#include "etcd/bolt_file.hpp"
#include "etcd/detail/checksummed_file.hpp"

namespace etcdmon::etcd {

namespace {

using CrcTables = std::array<std::array<std::uint32_t, 256>, 8>;
constexpr CrcTables make_crc_tables() {
  CrcTables tables{};
  for (std::uint32_t i = 0; i < 256; ++i) {
    std::uint32_t value = i;
    for (int bit = 0; bit < 8; ++bit) value = (value >> 1U) ^ ((value & 1U) * 0x82F63B78U);
    tables[0][i] = value;
  }
  for (std::size_t t = 1; t < tables.size(); ++t) {
    for (std::size_t i = 0; i < 256; ++i) {
      const auto before = tables[t - 1][i];
      tables[t][i] = tables[0][before & 255U] ^ (before >> 8U);
    }
  }
  return tables;
}

constexpr CrcTables kCrcTables = make_crc_tables();

// CRC-32C, eight bytes at a time.
class Castagnoli {
 public:
  void add(std::string_view bytes) {
    const auto byte = [&bytes](std::size_t i) { return static_cast<std::uint8_t>(bytes[i]); };
    std::uint32_t sum = ~sum_;
    for (; bytes.size() >= 8; bytes.remove_prefix(8)) {
      sum ^= std::uint32_t{byte(0)} | std::uint32_t{byte(1)} << 8U | std::uint32_t{byte(2)} << 16U |
             std::uint32_t{byte(3)} << 24U;
      sum = kCrcTables[7][sum & 255U] ^ kCrcTables[6][(sum >> 8U) & 255U] ^
            kCrcTables[5][(sum >> 16U) & 255U] ^ kCrcTables[4][sum >> 24U] ^
            kCrcTables[3][byte(4)] ^ kCrcTables[2][byte(5)] ^ kCrcTables[1][byte(6)] ^
            kCrcTables[0][byte(7)];
    }
    for (; !bytes.empty(); bytes.remove_prefix(1)) {
      sum = kCrcTables[0][(sum ^ byte(0)) & 255U] ^ (sum >> 8U);
    }
    sum_ = ~sum;
  }
  std::uint32_t sum() const { return sum_; }

 private:
  std::uint32_t sum_ = 0;
};

constexpr std::string_view kKeyBucket = "key";
// Main revision, '_', sub revision. Keys of deletions ('tombstones') have a 't' after that.
constexpr std::size_t kRevisionKey = 17;

Error damaged_entry(std::string_view message) {
  return {ErrorCode::kDataLoss, "damaged: " + std::string(message)};
}

// Removes a protobuf varint from the begin of `rest`; nullopt: damaged.
std::optional<std::uint64_t> take_varint(std::string_view& rest) {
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

// The fields of a serialized KeyValue that are read here: number and wire type.
constexpr std::uint64_t kKeyField = 1U << 3U | 2U;
constexpr std::uint64_t kValueField = 5U << 3U | 2U;

// Empty if the message lacks the field; nullopt: damaged.
std::optional<std::string_view> field_of(std::string_view message, std::uint64_t wanted) {
  while (!message.empty()) {
    const auto field = take_varint(message);
    const auto number = take_varint(message);  // the value itself, or the length of the bytes
    if (!field || !number) return std::nullopt;
    if ((*field & 7U) == 0) continue;
    if ((*field & 7U) != 2 || *number > message.size()) return std::nullopt;
    if (*field == wanted) return message.substr(0, *number);
    message.remove_prefix(*number);
  }
  return std::string_view();
}

std::optional<std::string_view> key_of(std::string_view message) {
  return field_of(message, kKeyField);
}

// API servers may store their objects below any prefix (--etcd-prefix), but they mark each value.
bool is_of_kubernetes(std::string_view message) {
  constexpr std::string_view kBinary{"k8s\0", 4};
  constexpr std::string_view kEncrypted = "k8s:enc:";
  if (!kubernetes_prefix(key_of(message).value_or(std::string_view())).empty()) return true;
  const auto value = field_of(message, kValueField).value_or(std::string_view());
  return value.starts_with(kBinary) || value.starts_with(kEncrypted);
}

std::int64_t main_revision(std::string_view key) {
  std::uint64_t value = 0;
  for (const char c : key.substr(0, 8)) value = value << 8U | static_cast<std::uint8_t>(c);
  return static_cast<std::int64_t>(value);
}

// The newest entry of each existing key.
class NewestEntries {
 public:
  Result<void> add(std::string_view revision, std::string_view value) {
    if (revision.size() < kRevisionKey) return damaged_entry("no revision");
    const auto key = key_of(value);
    if (!key) return damaged_entry("no key in a revision");
    if (revision.size() == kRevisionKey) {
      entries_[*key] = revision;
    } else {
      entries_.erase(*key);
    }
    return {};
  }
  bool contains(std::string_view revision, std::string_view value) const {
    const auto found = entries_.find(key_of(value).value_or(std::string_view()));
    return found != entries_.end() && found->second == revision;
  }
  std::size_t size() const { return entries_.size(); }
  bool has_bump_marker() const { return entries_.contains({}); }
  void visit_keys(const KeyVisitor& visit) const {
    for (const auto& [key, revision] : entries_)
      if (!key.empty()) visit(key);
  }

 private:
  std::unordered_map<std::string_view, std::string_view> entries_;
};

std::vector<std::string> texts_of(const nlohmann::json& object, const char* field) {
  std::vector<std::string> texts;
  const auto found = object.find(field);
  if (found == object.end() || !found->is_array()) return texts;
  for (const auto& item : *found)
    if (item.is_string()) texts.push_back(item.get<std::string>());
  return texts;
}

// etcd stores members as JSON.
Result<model::MemberEntry> parse_member(std::string_view text) {
  const auto json = nlohmann::json::parse(text, nullptr, false);
  if (!json.is_object() || !json.contains("id") || !json["id"].is_number_unsigned())
    return damaged_entry("an unreadable member");
  model::MemberEntry member{.id = MemberId{json["id"].get<std::uint64_t>()}};
  if (json.contains("name") && json["name"].is_string()) member.name = json["name"];
  if (json.contains("isLearner") && json["isLearner"].is_boolean())
    member.learner = json["isLearner"];
  member.peer_urls = texts_of(json, "peerURLs");
  member.client_urls = texts_of(json, "clientURLs");
  return member;
}

class ContentsReader {
 public:
  void bucket(std::string_view name) { crc_.add(name); }

  Result<void> entry(std::string_view bucket, std::string_view key, std::string_view value) {
    crc_.add(key);
    crc_.add(value);
    ++contents_.entries;
    if (bucket == kKeyBucket) {
      if (auto added = newest_.add(key, value); !added) return added;
      contents_.newest_entry = main_revision(key);
      contents_.has_kubernetes_keys = contents_.has_kubernetes_keys || is_of_kubernetes(value);
    } else if (bucket == "meta") {
      if (key == "storageVersion") contents_.storage_version = value;
      if (key == "finishedCompactRev" || key == "scheduledCompactRev")
        contents_.compact_revision = std::max(contents_.compact_revision, main_revision(value));
    } else if (bucket == "cluster" && key == "clusterVersion") {
      contents_.cluster_version = value;
    } else if (bucket == "members") {
      ETCDMON_TRY(auto member, parse_member(value));
      contents_.members.push_back(std::move(member));
    } else if (bucket == "auth" && key == "authEnabled") {
      contents_.has_authentication = value == "\x01";
    }
    return {};
  }

  void visit_keys(const KeyVisitor& visit) const { newest_.visit_keys(visit); }

  SnapshotContents take(std::uint64_t size) {
    contents_.hash = crc_.sum();
    contents_.has_bump_marker = newest_.has_bump_marker();
    contents_.keys = static_cast<std::int64_t>(newest_.size()) - int{contents_.has_bump_marker};
    contents_.size = static_cast<std::int64_t>(size);
    std::ranges::sort(contents_.members, {}, &model::MemberEntry::name);
    return std::move(contents_);
  }

 private:
  SnapshotContents contents_;
  Castagnoli crc_;
  NewestEntries newest_;
};

// Calls `visit` for the entries of the bucket of keys up to `revision`.
template <class Visit>
Result<void> visit_entries(const BoltFile& file, std::int64_t revision, const Visit& visit) {
  return file.visit(
      {[](std::string_view) -> Result<void> { return {}; },
       [&](std::string_view bucket, std::string_view key, std::string_view value) -> Result<void> {
         if (bucket != kKeyBucket || main_revision(key) > revision) return {};
         return visit(key, value);
       }});
}

}  // namespace

Checksum checksum_of(std::string_view bytes, std::int64_t database_size) {
  // The size of a database is a multiple of the sector size.
  constexpr std::size_t kSector = 512;
  if (bytes.size() % kSector == 0 && bytes.size() > static_cast<std::size_t>(database_size))
    return Checksum::kMissing;
  if (bytes.size() % kSector != TrailingChecksum::kSize) return Checksum::kInvalid;
  TrailingChecksum sum;
  sum.add(bytes);
  return sum.matches() ? Checksum::kValid : Checksum::kInvalid;
}

Result<SnapshotContents> read_snapshot(std::string_view bytes, const KeyVisitor& visit_key) {
  ETCDMON_TRY(const auto file, BoltFile::read(bytes));
  ContentsReader reader;
  const auto done =
      file.visit({[&reader](std::string_view name) -> Result<void> {
                    reader.bucket(name);
                    return {};
                  },
                  [&reader](std::string_view bucket, std::string_view key, std::string_view value) {
                    return reader.entry(bucket, key, value);
                  }});
  if (!done) return done.error();
  if (visit_key) reader.visit_keys(visit_key);
  return reader.take(file.size());
}

// As in etcd: superseded entries up to the compacted revision do not count, since a compaction may
// or may not have deleted them yet.
Result<std::uint32_t> kv_hash(std::string_view bytes, std::int64_t revision,
                              std::int64_t compact_revision) {
  ETCDMON_TRY(const auto file, BoltFile::read(bytes));
  NewestEntries newest;
  const auto found = visit_entries(
      file, revision, [&newest](std::string_view key, std::string_view value) -> Result<void> {
        return newest.add(key, value);
      });
  if (!found) return found.error();
  Castagnoli crc;
  crc.add(kKeyBucket);
  const auto added = visit_entries(
      file, revision, [&](std::string_view key, std::string_view value) -> Result<void> {
        const bool counts = main_revision(key) > compact_revision || newest.size() == 0 ||
                            newest.contains(key, value);
        if (!counts) return {};
        crc.add(key);
        crc.add(value);
        return {};
      });
  if (!added) return added.error();
  return crc.sum();
}

}  // namespace etcdmon::etcd

#include "snapshot/snapshot_contents.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include <boost/unordered/unordered_flat_map.hpp>
#include <nlohmann/json.hpp>

#include "base/key_prefix.hpp"
#include "snapshot/bolt_file.hpp"
#include "snapshot/detail/stored_entry.hpp"

namespace etcdmon::snapshot {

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

constexpr std::string_view kEncryptedValue = "k8s:enc:";

// API servers may store their objects below any prefix (--etcd-prefix), but they mark each value.
bool is_of_kubernetes(const KeyEntry& entry) {
  constexpr std::string_view kBinary{"k8s\0", 4};
  return !kubernetes_prefix(entry.key).empty() || entry.value.starts_with(kBinary) ||
         entry.value.starts_with(kEncryptedValue);
}

// The newest entry of each existing key.
class NewestEntries {
 public:
  void add(const KeyEntry& entry, std::string_view revision) {
    if (entry.is_deletion) {
      entries_.erase(entry.key);
    } else {
      entries_[entry.key] = {revision.data(), entry.lease != 0};
    }
  }
  bool contains(const KeyEntry& entry, std::string_view revision) const {
    const auto found = entries_.find(entry.key);
    return found != entries_.end() && found->second.revision == revision.data();
  }
  std::size_t size() const { return entries_.size(); }
  bool has_bump_marker() const { return entries_.contains({}); }
  void visit_keys(const LeaseVisitor& visit) const {
    for (const auto& [key, newest] : entries_)
      if (!key.empty()) visit(key, newest.has_lease);
  }

 private:
  struct Newest {
    const char* revision = nullptr;  // its place in the file identifies the entry
    bool has_lease = false;
  };

  // With a node for each key, this map took nearly as long as the CRC of the whole file.
  boost::unordered_flat_map<std::string_view, Newest, std::hash<std::string_view>> entries_;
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
    return Error{ErrorCode::kDataLoss, "damaged: an unreadable member"};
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
  explicit ContentsReader(bool computes_hash) : computes_hash_(computes_hash) {}

  void bucket(std::string_view name) { add_to_hash(name); }

  Result<void> entry(std::string_view bucket, std::string_view key, std::string_view value) {
    add_to_hash(key);
    add_to_hash(value);
    ++contents_.entries;
    if (bucket == kKeyBucket) {
      ETCDMON_TRY(const auto parsed, parse_key_entry(key, value));
      newest_.add(parsed, key);
      contents_.newest_entry = parsed.revision;
      contents_.has_kubernetes_keys = contents_.has_kubernetes_keys || is_of_kubernetes(parsed);
      if (parsed.value.starts_with(kEncryptedValue)) contents_.has_encrypted_values = true;
    } else if (bucket == "meta") {
      if (key == "storageVersion") contents_.storage_version = value;
      contents_.compact_revision = std::max(contents_.compact_revision, compaction_in(key, value));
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

  void visit_keys(const LeaseVisitor& visit) const { newest_.visit_keys(visit); }

  SnapshotContents take(std::uint64_t size) {
    contents_.hash = crc_.sum();
    contents_.has_bump_marker = newest_.has_bump_marker();
    contents_.keys = static_cast<std::int64_t>(newest_.size()) - int{contents_.has_bump_marker};
    contents_.size = static_cast<std::int64_t>(size);
    std::ranges::sort(contents_.members, {}, &model::MemberEntry::name);
    return std::move(contents_);
  }

 private:
  void add_to_hash(std::string_view bytes) {
    if (computes_hash_) crc_.add(bytes);
  }

  bool computes_hash_;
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
         ETCDMON_TRY(const auto entry, parse_key_entry(key, value));
         visit(entry, key, value);
         return {};
       }});
}

Result<SnapshotContents> read_contents(std::string_view bytes, ContentsReader reader,
                                       const LeaseVisitor& visit_key) {
  ETCDMON_TRY(const auto file, BoltFile::read(bytes));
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

}  // namespace

Result<SnapshotContents> read_snapshot(std::string_view bytes, const KeyVisitor& visit_key) {
  LeaseVisitor visit;
  if (visit_key) visit = [&visit_key](std::string_view key, bool) { visit_key(key); };
  return read_contents(bytes, ContentsReader(true), visit);
}

Result<SnapshotContents> read_snapshot_keys(std::string_view bytes, const LeaseVisitor& visit_key) {
  return read_contents(bytes, ContentsReader(false), visit_key);
}

// As in etcd: superseded entries up to the compacted revision do not count, since a compaction may
// or may not have deleted them yet.
Result<std::uint32_t> kv_hash(std::string_view bytes, std::int64_t revision,
                              std::int64_t compact_revision) {
  ETCDMON_TRY(const auto file, BoltFile::read(bytes));
  NewestEntries newest;
  const auto found = visit_entries(
      file, revision, [&newest](const KeyEntry& entry, std::string_view key, std::string_view) {
        newest.add(entry, key);
      });
  if (!found) return found.error();
  Castagnoli crc;
  crc.add(kKeyBucket);
  const auto added = visit_entries(
      file, revision, [&](const KeyEntry& entry, std::string_view key, std::string_view value) {
        const bool counts =
            entry.revision > compact_revision || newest.size() == 0 || newest.contains(entry, key);
        // Since 3.5.16, a compaction keeps the deletions of its own revision, but HashKV skips
        // them.
        if (!counts || (entry.is_deletion && entry.revision == compact_revision)) return;
        crc.add(key);
        crc.add(value);
      });
  if (!added) return added.error();
  return crc.sum();
}

}  // namespace etcdmon::snapshot

#include "snapshot/segment.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <limits>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/assert.hpp"
#include "base/digest.hpp"
#include "base/units.hpp"
#include "snapshot/detail/varint.hpp"
#include "snapshot/files/gzip.hpp"
#include "snapshot/running_sha256.hpp"

namespace etcdmon::snapshot {

namespace {

using std::chrono::microseconds;

constexpr std::string_view kSegmentMagic = "etcd-monitor changes\n";
constexpr std::size_t kSegmentSum = 32;
constexpr std::size_t kSegmentChunk = 64U << 10U;
constexpr std::int64_t kLatestMicrosecond = std::numeric_limits<std::int64_t>::max() / 1000;
constexpr std::int64_t kLastRevision = std::numeric_limits<std::int64_t>::max() - 1;

enum class RecordType : char {
  kHeader = 'H',
  kRevision = 'R',
  kPut = 'P',
  kDeletion = 'D',
  kLease = 'L',
};

// A record's payload is some numbers, followed by bytes.
std::string record_numbers(std::initializer_list<std::int64_t> numbers) {
  std::string bytes;
  for (const auto number : numbers) append_varint(bytes, static_cast<std::uint64_t>(number));
  return bytes;
}

// The bytes of a record before `rest` more bytes of its payload.
std::string record_start(RecordType type, std::string_view numbers, std::size_t rest = 0) {
  std::string bytes(1, static_cast<char>(type));
  append_varint(bytes, numbers.size() + rest);
  return bytes += numbers;
}

std::string_view value_in_record(const KeyEntry& change) {
  return change.is_deletion ? std::string_view() : change.value;
}

// The key and the value follow.
std::string change_start(const KeyEntry& change) {
  if (change.is_deletion) return record_start(RecordType::kDeletion, {}, change.key.size());
  const auto numbers = record_numbers({change.create_revision, change.version, change.lease,
                                       static_cast<std::int64_t>(change.key.size())});
  return record_start(RecordType::kPut, numbers, change.key.size() + change.value.size());
}

struct SegmentRecord {
  RecordType type{};
  std::string_view payload{};

  // Removes them from the payload. nullopt: it is too short.
  template <std::size_t Count>
  std::optional<std::array<std::int64_t, Count>> take_numbers() {
    std::array<std::int64_t, Count> numbers{};
    for (auto& number : numbers) {
      const auto taken = take_varint(payload);
      if (!taken) return std::nullopt;
      number = static_cast<std::int64_t>(*taken);
    }
    return numbers;
  }
};

std::optional<SegmentRecord> take_segment_record(std::string_view& rest) {
  if (rest.empty()) return std::nullopt;
  const auto type = static_cast<RecordType>(rest.front());
  rest.remove_prefix(1);
  const auto size = take_varint(rest);
  if (!size || *size > rest.size()) return std::nullopt;
  const SegmentRecord record{type, rest.substr(0, *size)};
  rest.remove_prefix(*size);
  return record;
}

// Removes a change from the beginning of `rest`. nullopt: something else is there.
std::optional<KeyEntry> take_change_record(std::string_view& rest, std::int64_t revision) {
  auto after = rest;
  auto record = take_segment_record(after);
  if (!record) return std::nullopt;
  KeyEntry change{.key = record->payload, .revision = revision, .is_deletion = true};
  if (record->type != RecordType::kDeletion) {
    const auto numbers = record->take_numbers<4>();
    if (record->type != RecordType::kPut || !numbers) return std::nullopt;
    const auto [created, version, lease, key_size] = *numbers;
    if (static_cast<std::uint64_t>(key_size) > record->payload.size()) return std::nullopt;
    change = {.key = record->payload.substr(0, static_cast<std::size_t>(key_size)),
              .value = record->payload.substr(static_cast<std::size_t>(key_size)),
              .revision = revision,
              .create_revision = created,
              .version = version,
              .lease = lease};
  }
  rest = after;
  return change;
}

// Removes its changes from the beginning of `rest`.
std::optional<SegmentRevision> take_revision(SegmentRecord record, std::string_view& rest) {
  const auto numbers = record.take_numbers<3>();
  if (!numbers) return std::nullopt;
  const auto [revision, time, is_late] = *numbers;
  if (revision < 1 || revision > kLastRevision || time < 0 || time > kLatestMicrosecond)
    return std::nullopt;
  const auto start = rest;
  while (take_change_record(rest, revision)) {
  }
  if (rest.size() == start.size()) return std::nullopt;
  return SegmentRevision{{revision, WallTime(microseconds(time)), is_late != 0},
                         start.substr(0, start.size() - rest.size())};
}

Error damaged_segment(std::string_view why) {
  return {ErrorCode::kDataLoss, fmt::format("damaged: {}", why), Cause::kLocal};
}

Error full_segment(std::string_view what) {
  return {ErrorCode::kResourceExhausted,
          fmt::format("{} does not fit into the segment, which is limited to {} and {} revisions",
                      what, format_bytes(Bytes{kMaxSegmentBytes}), kMaxSegmentItems),
          Cause::kLocal};
}

// Returns the size of the magic line and the version.
Result<std::size_t> check_segment_version(std::string_view content) {
  if (!content.starts_with(kSegmentMagic)) return damaged_segment("not a segment of a change log");
  auto rest = content.substr(kSegmentMagic.size());
  const auto version = take_varint(rest);
  if (version == kSegmentVersion) return content.size() - rest.size();
  if (version.value_or(0) == 0) return damaged_segment("it has no version");
  return Error{ErrorCode::kUnimplemented,
               fmt::format("it has format version {}, but this etcd-monitor only reads version {}",
                           *version, kSegmentVersion),
               Cause::kLocal};
}

Result<std::string> inflate_segment(std::string_view file, std::size_t limit) {
  const auto too_large = [limit] {
    return damaged_segment(fmt::format("it is truncated, or expands to more than the limit of {}",
                                       format_bytes(Bytes{limit})));
  };
  if (file.size() > 2 * kMaxSegmentBytes) return too_large();
  // The beginning tells a newer format and another kind of file from a damaged segment.
  Inflater inflater;
  auto input = file;
  std::array<char, kSegmentMagic.size() + 10> beginning{};
  const auto filled = inflater.read(input, beginning);
  if (!inflater.damage().empty())
    return damaged_segment(fmt::format("gzip: {}", inflater.damage()));
  if (filled < beginning.size() && !inflater.has_ended()) return damaged_segment("it is truncated");
  if (const auto known = check_segment_version({beginning.data(), filled}); !known)
    return known.error();
  // A gzip file ends with the size of its content. That is not trusted, but nothing more is read.
  std::uint32_t size = 0;
  std::memcpy(&size, file.data() + file.size() - sizeof(size), sizeof(size));
  if (size > limit) return too_large();
  auto content = inflate_at_once(file, size);
  if (!content) return damaged_segment("it is truncated, or its compressed data has changed");
  if (!file.empty()) return damaged_segment("it has trailing data");
  return *std::move(content);
}

}  // namespace

struct SegmentWriter::State {
  bool has_room(std::size_t bytes) const {
    return items < kMaxSegmentItems && size + bytes + kSegmentSum <= kMaxSegmentBytes;
  }

  void append(std::string_view bytes) {
    size += bytes.size();
    pending += bytes;
    if (pending.size() < kSegmentChunk) return;
    sum.add(pending);
    deflater.add(pending, file);
    pending.clear();
  }

  Deflater deflater;
  RunningSha256 sum;
  std::string pending;  ///< not compressed yet
  std::string file;
  std::size_t size = 0;
  std::size_t items = 0;
  RevisionStamp first;
  RevisionStamp last;
};

SegmentWriter::SegmentWriter(const SegmentHeader& header) : state_(std::make_unique<State>()) {
  ETCDMON_ASSERT(header.chain.size() <= kMaxChainBytes);
  state_->append(kSegmentMagic);
  state_->append(record_numbers({kSegmentVersion}));
  const auto cluster = record_numbers({static_cast<std::int64_t>(header.cluster.value)});
  state_->append(record_start(RecordType::kHeader, cluster + header.chain));
}

SegmentWriter::SegmentWriter(SegmentWriter&&) noexcept = default;
SegmentWriter& SegmentWriter::operator=(SegmentWriter&&) noexcept = default;
SegmentWriter::~SegmentWriter() = default;

Result<void> SegmentWriter::add_revision(const RevisionStamp& stamp,
                                         std::span<const KeyEntry> changes) {
  const auto revision = stamp.revision;
  if (changes.empty() || revision < 1 || revision > kLastRevision)
    return Error{ErrorCode::kInvalidArgument, fmt::format("revision {} has no changes", revision)};
  if (has_revisions() && revision - 1 != last().revision) {
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("revision {} does not follow revision {}", revision, last().revision)};
  }
  const auto time = std::chrono::floor<microseconds>(std::max(stamp.time, WallTime()));
  const auto start = record_start(
      RecordType::kRevision,
      record_numbers({revision, time.time_since_epoch().count(), stamp.is_late ? 1 : 0}));
  auto bytes = start.size();
  for (const auto& change : changes)
    bytes += change_start(change).size() + change.key.size() + value_in_record(change).size();
  if (!state_->has_room(bytes))
    return full_segment(fmt::format("revision {} ({})", revision, human_bytes(bytes)));
  state_->append(start);
  for (const auto& change : changes) {
    state_->append(change_start(change));
    state_->append(change.key);
    state_->append(value_in_record(change));
  }
  ++state_->items;
  state_->last = {revision, time, stamp.is_late};
  if (!has_revisions()) state_->first = state_->last;
  return {};
}

Result<void> SegmentWriter::add_lease(const SegmentLease& lease) {
  const auto record =
      record_start(RecordType::kLease, record_numbers({lease.id, lease.ttl_seconds}));
  if (!state_->has_room(record.size())) return full_segment("a lease");
  state_->append(record);
  ++state_->items;
  return {};
}

bool SegmentWriter::has_revisions() const {
  return state_->first.revision != 0;
}

const RevisionStamp& SegmentWriter::first() const {
  return state_->first;
}

const RevisionStamp& SegmentWriter::last() const {
  return state_->last;
}

std::size_t SegmentWriter::size() const {
  return state_->size + kSegmentSum;
}

std::string SegmentWriter::finish() && {
  ETCDMON_ASSERT(has_revisions());
  state_->sum.add(state_->pending);
  state_->pending += bytes_of(state_->sum.take());
  state_->deflater.finish(state_->pending, state_->file);
  return std::move(state_->file);
}

void SegmentRevision::visit(const KeyLog::Visitor& visit) const {
  auto rest = records;
  while (const auto change = take_change_record(rest, stamp.revision)) visit(*change);
}

KeyEntry SegmentRevision::take_change(std::string_view& rest) const {
  const auto change = take_change_record(rest, stamp.revision);
  ETCDMON_ASSERT(change.has_value());
  return *change;
}

Result<Segment> Segment::read(std::string_view file, std::size_t limit) {
  ETCDMON_TRY(auto inflated, inflate_segment(file, limit));
  Segment segment;
  segment.content_ = std::make_shared<const std::string>(std::move(inflated));
  const std::string_view content = *segment.content_;
  ETCDMON_TRY(const auto start, check_segment_version(content));
  if (content.size() < start + kSegmentSum) return damaged_segment("it has no checksum");
  const auto summed = content.substr(0, content.size() - kSegmentSum);
  if (sha256(summed) != content.substr(summed.size()))
    return damaged_segment("the SHA-256 at its end does not match");
  if (const auto done = segment.read_records(summed.substr(start)); !done) return done.error();
  return segment;
}

Result<void> Segment::read_records(std::string_view records) {
  auto header = take_segment_record(records);
  const auto cluster = header ? header->take_numbers<1>() : std::nullopt;
  if (!cluster || header->type != RecordType::kHeader || header->payload.size() > kMaxChainBytes)
    return damaged_segment("it has no header");
  header_ = {ClusterId{static_cast<std::uint64_t>((*cluster)[0])}, std::string(header->payload)};
  const auto unreadable = [this] {
    return damaged_segment(revisions_.empty() ? "its first revision is unreadable"
                                              : fmt::format("a record after revision {} is "
                                                            "unreadable",
                                                            last().revision));
  };
  while (!records.empty()) {
    if (revisions_.size() + leases_.size() == kMaxSegmentItems)
      return damaged_segment(fmt::format("it has more than {} revisions", kMaxSegmentItems));
    auto record = take_segment_record(records);
    if (record && record->type == RecordType::kLease) {
      const auto numbers = record->take_numbers<2>();
      if (!numbers) return unreadable();
      leases_.push_back({(*numbers)[0], (*numbers)[1]});
      continue;
    }
    if (!record || record->type != RecordType::kRevision) return unreadable();
    const auto revision = take_revision(*record, records);
    if (!revision) return unreadable();
    if (!revisions_.empty() && revision->stamp.revision != last().revision + 1) {
      return damaged_segment(fmt::format("revision {} follows revision {}",
                                         revision->stamp.revision, last().revision));
    }
    revisions_.push_back(*revision);
  }
  if (revisions_.empty()) return damaged_segment("it has no revisions");
  return {};
}

const SegmentRevision* Segment::find(std::int64_t revision) const {
  if (revision < first().revision || revision > last().revision) return nullptr;
  return &revisions_[static_cast<std::size_t>(revision - first().revision)];
}

}  // namespace etcdmon::snapshot

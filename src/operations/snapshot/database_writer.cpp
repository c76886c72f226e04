#include "snapshot/database_writer.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/digest.hpp"
#include "base/printable_text.hpp"
#include "model/etcd_release.hpp"
#include "snapshot/detail/stored_entry.hpp"
#include "snapshot/running_sha256.hpp"

namespace etcdmon::snapshot {

namespace {

using BucketItems = std::map<std::string, std::string>;

// A later release may store something for each change that this writer does not know of.
Result<void> check_storage_version(const BucketItems& meta) {
  const auto found = meta.find("storageVersion");
  if (found == meta.end()) return {};  // etcd 3.6 added it
  const auto release = model::parse_release(found->second);
  if (release && release->major == 3 && release->minor <= 7) return {};
  return Error{
      ErrorCode::kUnimplemented,
      fmt::format("the snapshot has storage version \"{}\", but this etcd-monitor can only "
                  "add changes to those of etcd 3.4 to 3.7",
                  printable_line(found->second))};
}

// All buckets but that of the keys are small.
Result<std::map<std::string, BucketItems>> read_other_buckets(const BoltFile& file) {
  std::map<std::string, BucketItems> buckets;
  BucketItems* current = nullptr;
  const auto done =
      file.visit({[&](std::string_view name) {
                    current = name == kKeyBucket ? nullptr : &buckets[std::string(name)];
                    return Result<void>();
                  },
                  [&](std::string_view, std::string_view key, std::string_view value) {
                    if (current != nullptr) current->emplace(key, value);
                    return Result<void>();
                  }});
  if (!done) return done.error();
  return buckets;
}

}  // namespace

DatabaseWriter::DatabaseWriter(std::int64_t revision, BoltWriter::Append append)
    : compacted_(revision - 1),
      writer_(std::move(append)),
      replay_(revision, compacted_,
              [this](std::string_view key, std::string_view value, const KeyEntry& entry) {
                if (entry.lease != 0) leases_[entry.lease].has_keys = true;
                return writer_.add(key, value);
              }) {}

Result<void> DatabaseWriter::add(const Segment& segment, std::int64_t first, std::int64_t last) {
  if (auto added = replay_.add(segment, first, last); !added) return added;
  // A lease is recorded once, perhaps long before the change that is kept. The newest record wins,
  // since a client may use an id again.
  for (auto lease = segment.leases().rbegin(); lease != segment.leases().rend(); ++lease) {
    if (auto& ttl = leases_[lease->id].ttl_seconds; ttl <= 0) ttl = lease->ttl_seconds;
  }
  return {};
}

Result<WrittenDatabase> DatabaseWriter::finish(const KeyLog& base) {
  ETCDMON_TRY(auto buckets, read_other_buckets(base.file()));
  auto& meta = buckets["meta"];
  if (const auto known = check_storage_version(meta); !known) return known.error();
  if (const auto done = replay_.finish(base); !done) return done.error();
  if (const auto done = writer_.end_bucket(kKeyBucket); !done) return done.error();

  WrittenDatabase written{.compact_revision = std::max(compacted_, base.compact_revision())};
  if (const auto alarms = buckets.find("alarm"); alarms != buckets.end()) {
    if (replay_.changes() > 0) alarms->second.clear();
    written.has_alarm = !alarms->second.empty();
  }
  if (written.compact_revision > 0) {
    for (const auto* const key : {"finishedCompactRev", "scheduledCompactRev"})
      meta[key] = stored_revision(written.compact_revision);
  }
  for (const auto& [id, lease] : leases_) {
    if (!lease.has_keys) continue;
    const bool is_known = lease.ttl_seconds > 0;
    auto item = stored_lease(id, is_known ? lease.ttl_seconds : kUnknownLeaseSeconds);
    if (!buckets["lease"].emplace(std::move(item.key), std::move(item.value)).second) continue;
    ++written.leases;
    if (!is_known) ++written.guessed_leases;
  }
  for (const auto& [name, items] : buckets) {
    for (const auto& [key, value] : items)
      if (const auto done = writer_.add(key, value); !done) return done.error();
    if (const auto done = writer_.end_bucket(name); !done) return done.error();
  }
  ETCDMON_TRY(written.meta_pages, writer_.finish());
  return written;
}

os::Expected<std::string> seal_snapshot(const os::File& file, const WrittenDatabase& written) {
  if (const auto error = file.rewind()) return tl::unexpected(error);
  if (const auto error = file.write(written.meta_pages)) return tl::unexpected(error);
  RunningSha256 sum;
  sum.add(written.meta_pages);
  std::vector<char> buffer(std::size_t{256} << 10U);
  while (true) {
    const auto size = file.read(buffer);
    if (!size) return tl::unexpected(size.error());
    if (*size == 0) break;
    sum.add({buffer.data(), *size});
  }
  const auto trailer = sum.peek();
  if (const auto error = file.write(bytes_of(trailer))) return tl::unexpected(error);
  sum.add(bytes_of(trailer));
  return hex_digits(bytes_of(sum.take()));
}

}  // namespace etcdmon::snapshot

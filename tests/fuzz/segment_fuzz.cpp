// A segment of the change log may be damaged or forged: it is refused, or it can be written again
// and applied to a snapshot.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/assert.hpp"
#include "snapshot/database_writer.hpp"
#include "snapshot/testing/gzip_of.hpp"
#include "snapshot/testing/model_store.hpp"

namespace {

using namespace etcdmon::snapshot;

constexpr std::size_t kContentLimit = 1U << 20U;

void write_again(const Segment& segment) {
  SegmentWriter writer(segment.header());
  for (const auto& revision : segment.revisions()) {
    std::vector<KeyEntry> changes;
    revision.visit([&changes](const KeyEntry& change) { changes.push_back(change); });
    ETCDMON_ASSERT(writer.add_revision(revision.stamp, changes).has_value());
  }
  for (const auto& lease : segment.leases()) ETCDMON_ASSERT(writer.add_lease(lease).has_value());
  const auto copy = Segment::read(std::move(writer).finish());
  ETCDMON_ASSERT(copy && copy->header() == segment.header() && copy->first() == segment.first() &&
                 copy->last() == segment.last() && copy->leases() == segment.leases());
}

void apply(const Segment& segment) {
  const auto first = segment.first().revision;
  const auto last = segment.last().revision;
  if (first < 2) return;
  const auto base = test::database_of(
      {{"key", {}}, {"meta", {{"finishedCompactRev", stored_revision(first - 1)}}}});
  std::string file;
  DatabaseWriter writer(last, test::append_to(file));
  ETCDMON_ASSERT(writer.add(segment, first, last).has_value());
  const auto written = writer.finish(KeyLog::read(base).value());
  if (!written) return;
  const auto log = KeyLog::read(file.replace(0, written->meta_pages.size(), written->meta_pages));
  ETCDMON_ASSERT(log && log->revision() == last);
}

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  // No mutation gets past the checksums, so any other input is taken for the content.
  const auto segment = Segment::read(
      bytes.starts_with("\x1f\x8b") ? bytes : test::segment_file_of(bytes), kContentLimit);
  if (!segment) return 0;
  write_again(*segment);
  apply(*segment);
  return 0;
}

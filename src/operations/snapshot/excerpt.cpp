#include "snapshot/excerpt.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "snapshot/detail/stored_entry.hpp"

namespace etcdmon::snapshot {

namespace {

// Items of the bucket "meta". Only an excerpt has them.
constexpr std::string_view kMinIndexItem = "excerptMinRaftIndex";
constexpr std::string_view kMaxIndexItem = "excerptMaxRaftIndex";
constexpr std::string_view kRangeKeyItem = "excerptRangeKey";
constexpr std::string_view kRangeEndItem = "excerptRangeEnd";
constexpr std::string_view kSkippedItem = "excerptSkippedUntil";

}  // namespace

Result<std::string> write_excerpt(std::vector<KeyEntry> entries, const ExcerptFacts& facts,
                                  BoltWriter::Append append) {
  // An entry without a key is in no range. It gives the file its revision.
  entries.push_back({.revision = facts.revision});
  const auto place = [](const KeyEntry& each) { return std::pair(each.revision, each.key); };
  std::ranges::sort(entries, {}, place);
  entries.erase(std::ranges::unique(entries, {}, place).begin(), entries.end());
  BoltWriter writer(std::move(append));
  StoredItem item;
  std::int64_t sub_revision = 0;
  for (const auto& entry : entries) {
    item.set_change(entry, sub_revision++);
    if (const auto added = writer.add(item.key, item.value); !added) return added.error();
  }
  if (const auto ended = writer.end_bucket(kKeyBucket); !ended) return ended.error();
  const std::map<std::string_view, std::string> meta{
      {"finishedCompactRev", stored_revision(facts.compact_revision)},
      {kMinIndexItem, stored_revision(facts.min_raft_index)},
      {kMaxIndexItem, stored_revision(facts.max_raft_index)},
      {kRangeKeyItem, facts.whole_range.key},
      {kRangeEndItem, facts.whole_range.end},
      {kSkippedItem, stored_revision(facts.skipped_until)}};
  for (const auto& [key, value] : meta)
    if (const auto added = writer.add(key, value); !added) return added.error();
  if (const auto ended = writer.end_bucket("meta"); !ended) return ended.error();
  return writer.finish();
}

std::optional<ExcerptFacts> excerpt_facts_of(const KeyLog& log) {
  ExcerptFacts facts{.revision = log.revision(), .compact_revision = log.compact_revision()};
  bool is_excerpt = false;
  const auto done = log.file().visit_bucket("meta", [&](const BoltFile::Item& item) {
    is_excerpt = is_excerpt || item.key == kRangeKeyItem;
    if (item.key == kMinIndexItem) facts.min_raft_index = main_revision(item.value);
    if (item.key == kMaxIndexItem) facts.max_raft_index = main_revision(item.value);
    if (item.key == kRangeKeyItem) facts.whole_range.key = item.value;
    if (item.key == kRangeEndItem) facts.whole_range.end = item.value;
    if (item.key == kSkippedItem) facts.skipped_until = main_revision(item.value);
    return Result<void>();
  });
  return done && is_excerpt ? std::optional(facts) : std::nullopt;
}

}  // namespace etcdmon::snapshot

#include "snapshot/revision_scanner.hpp"

#include <algorithm>
#include <bit>
#include <cstring>

#include "snapshot/detail/bolt_format.hpp"
#include "snapshot/detail/stored_entry.hpp"

namespace etcdmon::snapshot {

namespace {

// The main revision, an underscore and the sub revision. A deletion adds a "t".
constexpr std::size_t kEncodedRevisionSize = 17;
// Of a key from its page. A leaf has few elements if their values are large.
constexpr std::uint32_t kFurthestKey = 64U << 20U;

template <class T>
T field_at(std::string_view bytes, std::size_t offset) {
  T value{};
  std::memcpy(&value, bytes.data() + offset, sizeof(T));
  return value;
}

std::size_t page_size_in(std::string_view first_page) {
  if (first_page.size() < bolt::kPageHeader + bolt::kMetaSize ||
      field_at<std::uint32_t>(first_page, bolt::kPageHeader) != bolt::kMagic)
    return 0;
  const auto size = field_at<std::uint32_t>(first_page, bolt::kPageHeader + 8);
  return std::has_single_bit(size) && size >= 1024 && size <= 65536 ? size : 0;
}

// 0: the item is neither a change nor the record of a compaction. Names of users have no zero
// bytes, and the IDs of leases and alarms are shorter than a revision.
std::int64_t revision_of_item(std::string_view key, std::string_view value) {
  const bool is_change = key.size() >= kEncodedRevisionSize && key[0] == 0 && key[8] == '_';
  return is_change ? main_revision(key) : compaction_in(key, value);
}

}  // namespace

void RevisionScanner::add(std::string_view piece) {
  if (offset_ == 0) page_size_ = page_size_in(piece);
  for (std::size_t at = 0; page_size_ > 0 && at + page_size_ <= piece.size(); at += page_size_)
    add_page(piece.substr(at, page_size_), offset_ + at);
  for (auto& each : wanted_) {
    const auto next = each.offset + each.bytes.size() - offset_;
    if (next < piece.size()) each.bytes += piece.substr(next, each.size - each.bytes.size());
    if (each.bytes.size() == each.size) read(each);
  }
  std::erase_if(wanted_, [](const Wanted& each) { return each.bytes.size() == each.size; });
  offset_ += piece.size();
}

void RevisionScanner::add_page(std::string_view page, std::uint64_t offset) {
  // An overflow page has no header, so it does not begin with its own number.
  if (field_at<std::uint64_t>(page, 0) != offset / page_size_ ||
      field_at<std::uint16_t>(page, 8) != bolt::kLeafPage)
    return;
  const std::size_t count = field_at<std::uint16_t>(page, 10);
  if (bolt::kPageHeader + count * bolt::kElement > page.size()) return;
  for (std::size_t i = 0; i < count; ++i) {
    const auto at = bolt::kPageHeader + i * bolt::kElement;
    const bool is_bucket = (field_at<std::uint32_t>(page, at) & bolt::kBucketElement) != 0;
    const auto key = field_at<std::uint32_t>(page, at + 4);
    const std::size_t key_size = field_at<std::uint32_t>(page, at + 8);
    const auto value_size = field_at<std::uint32_t>(page, at + 12);
    // The value may record a compaction. Otherwise only the last key matters, since they are
    // sorted.
    const bool needs_value = is_bucket || value_size == kEncodedRevisionSize;
    if (!needs_value && i + 1 < count) continue;
    const auto size = key_size + (needs_value ? value_size : 0);
    if (key > kFurthestKey || size == 0 || size > page_size_) continue;
    wanted_.push_back(
        {.offset = offset + at + key, .size = size, .key_size = key_size, .is_bucket = is_bucket});
  }
}

void RevisionScanner::read(const Wanted& found) {
  const auto name = std::string_view(found.bytes).substr(0, found.key_size);
  const auto content = std::string_view(found.bytes).substr(found.key_size);
  if (!found.is_bucket) {
    revision_ = std::max(revision_, revision_of_item(name, content));
    return;
  }
  // A small bucket has its page in its value.
  if (content.size() < bolt::kBucketHeader + bolt::kPageHeader) return;
  const auto page = content.substr(bolt::kBucketHeader);
  const std::size_t count = field_at<std::uint16_t>(page, 10);
  if (bolt::kPageHeader + count * bolt::kElement > page.size()) return;
  for (std::size_t i = 0; i < count; ++i) {
    const auto at = bolt::kPageHeader + i * bolt::kElement;
    const auto key_at = at + field_at<std::uint32_t>(page, at + 4);
    const auto value_at = key_at + field_at<std::uint32_t>(page, at + 8);
    if (value_at > page.size()) return;
    const auto key = page.substr(key_at, value_at - key_at);
    const auto value = page.substr(value_at, field_at<std::uint32_t>(page, at + 12));
    revision_ = std::max(revision_, revision_of_item(key, value));
  }
}

std::optional<std::int64_t> RevisionScanner::revision() const {
  return page_size_ == 0 ? std::nullopt : std::optional(revision_);
}

}  // namespace etcdmon::snapshot

#include "snapshot/bolt_writer.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

#include "base/stable_hash.hpp"
#include "snapshot/detail/bolt_format.hpp"

namespace etcdmon::snapshot {

namespace {

// bbolt reads the page size from the file, so this one also works on hosts with larger pages.
constexpr std::size_t kWrittenPageSize = 4096;
constexpr std::uint64_t kFreelistId = 2;
constexpr std::size_t kWriteBuffer = 1U << 20U;

template <class T>
void set_number(char* place, T value) {
  std::memcpy(place, &value, sizeof(T));
}

std::size_t whole_pages(std::size_t bytes) {
  return (bytes + kWrittenPageSize - 1) / kWrittenPageSize * kWrittenPageSize;
}

// Appends a page with its header, and returns its beginning.
char* append_page(std::string& file, std::uint64_t id, std::uint16_t flags, std::size_t count = 0,
                  std::size_t bytes = kWrittenPageSize) {
  file.append(bytes, '\0');
  char* const page = file.data() + file.size() - bytes;
  set_number(page, id);
  set_number(page + 8, flags);
  set_number(page + 10, static_cast<std::uint16_t>(count));
  set_number(page + 12, static_cast<std::uint32_t>(bytes / kWrittenPageSize - 1));
  return page;
}

}  // namespace

BoltWriter::BoltWriter(Append append)
    : append_(std::move(append)),
      output_(kFreelistId * kWrittenPageSize, '\0'),
      pages_(kFreelistId + 1) {
  append_page(output_, kFreelistId, bolt::kFreelistPage);
}

Result<void> BoltWriter::add(std::string_view key, std::string_view value) {
  return add_to_leaf(key, value, Kind::kKeys);
}

std::size_t BoltWriter::page_bytes() const {
  return bolt::kPageHeader + elements_.size() * bolt::kElement + data_.size();
}

Result<void> BoltWriter::add_to_leaf(std::string_view key, std::string_view value, Kind kind) {
  if (!elements_.empty()) {
    const auto [key_size, value_size, child] = elements_.back();
    const auto last =
        std::string_view(data_).substr(data_.size() - value_size - key_size, key_size);
    const auto capacity = whole_pages(page_bytes());
    const auto unused = capacity - page_bytes();
    // A leaf grows by overflow pages until at most an eighth of it is unused. With one page for
    // each leaf, values of 2.1 kB would double the size of the file.
    const bool is_full =
        bolt::kElement + key.size() + value.size() > unused && unused <= capacity / 8;
    if (is_full || key < last) {
      if (auto written = write_page(kind); !written) return written;
    }
  }
  elements_.push_back({key.size(), value.size()});
  (data_ += key) += value;
  return {};
}

Result<void> BoltWriter::write_page(Kind kind) {
  const auto bytes = whole_pages(page_bytes());
  char* const page =
      append_page(output_, pages_, kind == Kind::kBranch ? bolt::kBranchPage : bolt::kLeafPage,
                  elements_.size(), bytes);
  char* header = page + bolt::kPageHeader;
  char* data = header + elements_.size() * bolt::kElement;
  std::ranges::copy(data_, data);
  for (const auto& element : elements_) {
    const auto offset = static_cast<std::uint32_t>(data - header);
    const auto key_size = static_cast<std::uint32_t>(element.key_size);
    if (kind == Kind::kBranch) {
      set_number(header, offset);
      set_number(header + 4, key_size);
      set_number(header + 8, element.child);
    } else {
      set_number(header, kind == Kind::kBuckets ? bolt::kBucketElement : 0U);
      set_number(header + 4, offset);
      set_number(header + 8, key_size);
      set_number(header + 12, static_cast<std::uint32_t>(element.value_size));
    }
    header += bolt::kElement;
    data += element.key_size + element.value_size;
  }
  level_.push_back({data_.substr(0, elements_.empty() ? 0 : elements_.front().key_size), pages_});
  pages_ += bytes / kWrittenPageSize;
  elements_.clear();
  data_.clear();
  if (output_.size() < kWriteBuffer) return {};
  auto written = append_(output_);
  output_.clear();
  return written;
}

Result<std::uint64_t> BoltWriter::end_tree(Kind kind) {
  if (const auto written = write_page(kind); !written) return written.error();
  std::ranges::sort(level_, {}, &WrittenPage::first_key);
  while (level_.size() > 1) {
    const auto children = std::exchange(level_, {});
    for (std::size_t i = 0; i < children.size(); ++i) {
      const auto& [key, id] = children[i];
      // bbolt panics when it rebalances a branch with only one child.
      const bool may_split = elements_.size() >= 2 && children.size() - i >= 2;
      if (may_split && page_bytes() + bolt::kElement + key.size() > kWrittenPageSize) {
        if (const auto written = write_page(Kind::kBranch); !written) return written.error();
      }
      elements_.push_back({.key_size = key.size(), .child = id});
      data_ += key;
    }
    if (const auto written = write_page(Kind::kBranch); !written) return written.error();
  }
  return std::exchange(level_, {}).front().id;
}

Result<void> BoltWriter::end_bucket(std::string_view name) {
  ETCDMON_TRY(const auto root, end_tree(Kind::kKeys));
  roots_.insert_or_assign(std::string(name), root);
  return {};
}

Result<std::string> BoltWriter::finish() {
  for (const auto& [name, root] : roots_) {
    std::string header(bolt::kBucketHeader, '\0');
    set_number(header.data(), root);
    if (const auto added = add_to_leaf(name, header, Kind::kBuckets); !added) return added.error();
  }
  ETCDMON_TRY(const auto root, end_tree(Kind::kBuckets));
  if (const auto written = append_(output_); !written) return written.error();
  std::string pages;
  for (std::uint64_t id = 0; id < kFreelistId; ++id) {
    char* const meta = append_page(pages, id, bolt::kMetaPage) + bolt::kPageHeader;
    set_number(meta, bolt::kMagic);
    set_number(meta + 4, bolt::kVersion);
    set_number(meta + 8, static_cast<std::uint32_t>(kWrittenPageSize));
    set_number(meta + 16, root);
    set_number(meta + 32, kFreelistId);
    set_number(meta + 40, pages_);
    set_number(meta + 48, id);  // the transaction, which decides the page that is written next
    set_number(meta + bolt::kMetaSum, fnv1a({meta, bolt::kMetaSum}));
  }
  return pages;
}

}  // namespace etcdmon::snapshot

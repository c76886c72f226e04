#include "snapshot/bolt_file.hpp"

#include <algorithm>
#include <bit>
#include <cstring>
#include <optional>
#include <system_error>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/stable_hash.hpp"
#include "os/file.hpp"
#include "os/memory.hpp"
#include "snapshot/detail/bolt_format.hpp"

namespace etcdmon::snapshot {

namespace {

using namespace bolt;

// Each page has at least two children, so a deeper tree contains a cycle.
constexpr int kMaxDepth = 64;
constexpr std::size_t kCacheLine = 64;

template <class T>
T number_at(std::string_view bytes, std::size_t offset) {
  T value{};
  std::memcpy(&value, bytes.data() + offset, sizeof(T));
  return value;
}

Error damaged(std::string message) {
  return Error{ErrorCode::kDataLoss, "damaged: " + std::move(message)};
}

struct Meta {
  std::uint64_t page_size = 0;
  std::uint64_t root = 0;
  std::uint64_t pages = 0;
  std::uint64_t transaction = 0;
};

std::optional<Meta> read_meta(std::string_view bytes, std::size_t offset) {
  if (bytes.size() < offset + kPageHeader + kMetaSize) return std::nullopt;
  const auto page = bytes.substr(offset);
  const auto meta = page.substr(kPageHeader, kMetaSize);
  const bool valid = (number_at<std::uint16_t>(page, 8) & kMetaPage) != 0 &&
                     number_at<std::uint32_t>(meta, 0) == kMagic &&
                     number_at<std::uint32_t>(meta, 4) == kVersion &&
                     number_at<std::uint64_t>(meta, kMetaSum) == fnv1a(meta.substr(0, kMetaSum));
  if (!valid) return std::nullopt;
  return Meta{.page_size = number_at<std::uint32_t>(meta, 8),
              .root = number_at<std::uint64_t>(meta, 16),
              .pages = number_at<std::uint64_t>(meta, 40),
              .transaction = number_at<std::uint64_t>(meta, 48)};
}

struct Page {
  std::uint64_t id = 0;
  std::uint16_t flags = 0;
  std::uint16_t count = 0;
  std::string_view bytes{};  ///< including its overflow pages
};

struct Element {
  std::string_view key{};
  std::string_view value{};
  bool is_bucket = false;
  std::uint64_t child = 0;
  const char* header = nullptr;
};

class TreeWalk {
 public:
  using Visit = std::function<Result<void>(const Element&)>;

  TreeWalk(std::string_view bytes, std::uint64_t page_size, std::uint64_t pages)
      : bytes_(bytes), page_size_(page_size), seen_(pages) {}

  Result<void> buckets(std::uint64_t root, const Visit& on_bucket) {
    return tree(root, 0, [&on_bucket](const Element& element) -> Result<void> {
      if (!element.is_bucket) return damaged("a key is not in any bucket");
      return on_bucket(element);
    });
  }

  // The keys of a large bucket are in a separate tree, those of a small one are in its value.
  // NOLINTNEXTLINE(misc-no-recursion)
  Result<void> keys(const Element& bucket, const Visit& on_key) {
    const auto value = bucket.value;
    if (value.size() < kBucketHeader) return damaged("a bucket has no header");
    const Visit visit = [&on_key](const Element& element) -> Result<void> {
      if (element.is_bucket) return damaged("unexpected nested bucket");
      return on_key(element);
    };
    const auto outer = std::exchange(last_, {});
    has_last_ = false;
    const auto root = number_at<std::uint64_t>(value, 0);
    Result<void> done;
    if (root != 0) {
      done = tree(root, 0, visit);
    } else if (value.size() < kBucketHeader + kPageHeader) {
      done = damaged("a bucket has no page");
    } else {
      const auto bytes = value.substr(kBucketHeader);
      done = elements(Page{.flags = number_at<std::uint16_t>(bytes, 8),
                           .count = number_at<std::uint16_t>(bytes, 10),
                           .bytes = bytes},
                      0, visit);
    }
    last_ = outer;
    has_last_ = true;
    return done;
  }

 private:
  Result<Page> load(std::uint64_t id) {
    if (id < 2 || id >= seen_.size()) return damaged(fmt::format("there is no page {}", id));
    const auto offset = id * page_size_;
    if (offset + page_size_ > bytes_.size()) {
      return damaged(fmt::format("the file ends before page {}", id));
    }
    auto rest = bytes_.substr(offset);
    Page page{.id = id,
              .flags = number_at<std::uint16_t>(rest, 8),
              .count = number_at<std::uint16_t>(rest, 10)};
    const std::uint64_t length = 1 + std::uint64_t{number_at<std::uint32_t>(rest, 12)};
    if (number_at<std::uint64_t>(rest, 0) != id) {
      return damaged(
          fmt::format("page {} says it is page {}", id, number_at<std::uint64_t>(rest, 0)));
    }
    if (id + length > seen_.size() || length * page_size_ > rest.size()) {
      return damaged(fmt::format("page {} extends past the end of the file", id));
    }
    for (std::uint64_t i = id; i < id + length; ++i) {
      if (seen_[i]) return damaged(fmt::format("page {} is referenced twice", i));
      seen_[i] = true;
    }
    page.bytes = rest.substr(0, length * page_size_);
    return page;
  }

  static Result<Element> element_of(const Page& page, std::size_t index) {
    const auto at = kPageHeader + index * kElement;
    if (at + kElement > page.bytes.size()) {
      return damaged(fmt::format("page {} has too many elements", page.id));
    }
    Element element{.header = page.bytes.data() + at};
    std::size_t offset = 0;
    std::size_t key_size = 0;
    std::size_t value_size = 0;
    if (page.flags == kLeafPage) {
      element.is_bucket = (number_at<std::uint32_t>(page.bytes, at) & kBucketElement) != 0;
      offset = number_at<std::uint32_t>(page.bytes, at + 4);
      key_size = number_at<std::uint32_t>(page.bytes, at + 8);
      value_size = number_at<std::uint32_t>(page.bytes, at + 12);
    } else {
      offset = number_at<std::uint32_t>(page.bytes, at);
      key_size = number_at<std::uint32_t>(page.bytes, at + 4);
      element.child = number_at<std::uint64_t>(page.bytes, at + 8);
    }
    if (at + offset + key_size + value_size > page.bytes.size()) {
      return damaged(
          fmt::format("element {} of page {} extends past the end of the page", index, page.id));
    }
    element.key = page.bytes.substr(at + offset, key_size);
    element.value = page.bytes.substr(at + offset + key_size, value_size);
    return element;
  }

  // Empty: it is not in the file. Unlike load(), this checks nothing else.
  std::string_view child_page(const Page& branch, std::size_t index) const {
    const auto at = kPageHeader + index * kElement;
    if (index >= branch.count || at + kElement > branch.bytes.size()) return {};
    const auto id = number_at<std::uint64_t>(branch.bytes, at + 8);
    return id < seen_.size() ? bytes_.substr(id * page_size_) : std::string_view();
  }

  // A walk mostly waits for memory: for a page's header, and then for the keys that it points to.
  // So both are requested while earlier pages are visited.
  void prefetch_children(const Page& branch, std::size_t current) const {
    constexpr std::size_t kHeadersAhead = 8;
    constexpr std::size_t kKeysAhead = 3;
    constexpr std::size_t kMostKeys = 8;
    if (const auto later = child_page(branch, current + kHeadersAhead); !later.empty())
      __builtin_prefetch(later.data());
    const auto page = child_page(branch, current + kKeysAhead);
    if (page.empty() || number_at<std::uint16_t>(page, 8) != kLeafPage) return;
    const auto count = std::min<std::size_t>(number_at<std::uint16_t>(page, 10), kMostKeys);
    for (auto at = kPageHeader; at < kPageHeader + count * kElement; at += kElement) {
      const auto key = at + number_at<std::uint32_t>(page, at + 4);
      if (key + kCacheLine >= page.size()) continue;
      __builtin_prefetch(page.data() + key);
      __builtin_prefetch(page.data() + key + kCacheLine);
    }
  }

  // NOLINTNEXTLINE(misc-no-recursion): at most kMaxDepth levels
  Result<void> elements(const Page& page, int depth, const Visit& visit) {
    if (page.flags != kLeafPage && page.flags != kBranchPage) {
      return damaged(fmt::format("page {} is neither branch nor leaf", page.id));
    }
    for (std::size_t i = 0; i < page.count; ++i) {
      ETCDMON_TRY(const auto element, element_of(page, i));
      if (page.flags == kBranchPage) prefetch_children(page, i);
      if (page.flags == kBranchPage) {
        if (const auto done = tree(element.child, depth + 1, visit); !done) return done;
        continue;
      }
      if (has_last_ && element.key <= last_) {
        return damaged(fmt::format("keys of page {} are out of order", page.id));
      }
      last_ = element.key;
      has_last_ = true;
      if (const auto done = visit(element); !done) return done;
    }
    return {};
  }

  // NOLINTNEXTLINE(misc-no-recursion)
  Result<void> tree(std::uint64_t root, int depth, const Visit& visit) {
    if (depth > kMaxDepth) return damaged("the tree is too deep");
    ETCDMON_TRY(const auto page, load(root));
    return elements(page, depth, visit);
  }

  std::string_view bytes_;
  std::uint64_t page_size_;
  std::vector<bool> seen_;
  std::string_view last_{};  ///< the last key of the current bucket
  bool has_last_ = false;
};

Error system_error(const std::string& path, std::error_code error) {
  return Error{error == std::errc::no_such_file_or_directory ? ErrorCode::kNotFound
                                                             : ErrorCode::kUnavailable,
               fmt::format("{}: {}", path, error.message())};
}

}  // namespace

Result<MappedFile> MappedFile::open(const std::string& path) {
  const auto file = os::File::open(path);
  const auto status = file ? file->status() : tl::unexpected(file.error());
  if (!status) return system_error(path, status.error());
  if (status->size == 0) return Error{ErrorCode::kInvalidArgument, path + ": the file is empty"};
  auto data = os::map_file(*file, status->size);
  if (!data) return system_error(path, data.error());
  return MappedFile(std::move(*data), status->size);
}

MappedFile MappedFile::of(std::string bytes) {
  const auto owner = std::make_shared<const std::string>(std::move(bytes));
  return {std::shared_ptr<const char>(owner, owner->data()), owner->size()};
}

Result<BoltFile> BoltFile::read(std::string_view bytes) {
  auto best = read_meta(bytes, 0);
  // If the first meta page is damaged, the page size is unknown: try the usual sizes.
  for (std::size_t page_size = 1024; page_size <= 65536; page_size *= 2) {
    if (best && best->page_size != page_size) continue;
    const auto second = read_meta(bytes, page_size);
    if (second && second->page_size == page_size &&
        (!best || second->transaction > best->transaction)) {
      best = second;
    }
  }
  if (!best) return Error{ErrorCode::kInvalidArgument, "not a bbolt file: no valid meta page"};
  const bool sane = std::has_single_bit(best->page_size) && best->page_size >= 1024 &&
                    best->pages >= 3 && best->pages <= bytes.size() / best->page_size;
  if (!sane) {
    return damaged(fmt::format("truncated: {} pages of {} bytes do not fit in the file's {} bytes",
                               best->pages, best->page_size, bytes.size()));
  }
  return BoltFile(bytes, best->page_size, best->pages, best->root);
}

Result<void> BoltFile::visit(const Visitor& visitor) const {
  TreeWalk walk(bytes_, page_size_, pages_);
  return walk.buckets(root_, [&](const Element& bucket) -> Result<void> {
    if (const auto done = visitor.on_bucket(bucket.key); !done) return done;
    return walk.keys(bucket, [&](const Element& element) {
      return visitor.on_key(bucket.key, element.key, element.value);
    });
  });
}

Result<void> BoltFile::visit_bucket(std::string_view name,
                                    const std::function<Result<void>(const Item&)>& visit) const {
  TreeWalk walk(bytes_, page_size_, pages_);
  bool found = false;
  auto done = walk.buckets(root_, [&](const Element& bucket) -> Result<void> {
    if (bucket.key != name) return {};
    found = true;
    return walk.keys(bucket, [&](const Element& element) {
      return visit(
          {element.key, element.value, static_cast<std::uint64_t>(element.header - bytes_.data())});
    });
  });
  if (!done || found) return done;
  return Error{ErrorCode::kNotFound, fmt::format("it has no bucket \"{}\"", name)};
}

BoltFile::Item BoltFile::at(std::uint64_t position) const {
  const std::uint64_t key = position + number_at<std::uint32_t>(bytes_, position + 4);
  const std::uint64_t value = key + number_at<std::uint32_t>(bytes_, position + 8);
  const std::uint64_t end = value + number_at<std::uint32_t>(bytes_, position + 12);
  // Another program may have written to the file since it was visited.
  if (end > bytes_.size()) return {};
  return {bytes_.substr(key, value - key), bytes_.substr(value, end - value), position};
}

}  // namespace etcdmon::snapshot

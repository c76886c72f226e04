// snapshot/bolt_file.hpp: reads bbolt files, the format of etcd's databases and snapshots. Safe
// for damaged and malicious files.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.hpp"

namespace etcdmon::snapshot {

/// A file that is mapped into memory read-only.
///
/// Lifetime: must outlive all views of its bytes.
class MappedFile {
 public:
  static Result<MappedFile> open(const std::string& path);
  /// For a database that is only in memory.
  static MappedFile of(std::string bytes);

  std::string_view bytes() const { return {data_.get(), size_}; }

 private:
  MappedFile(std::shared_ptr<const char> data, std::size_t size)
      : data_(std::move(data)), size_(size) {}

  std::shared_ptr<const char> data_;
  std::size_t size_;
};

/// A database with buckets, which contain keys in order.
///
/// Errors:   kDataLoss: damaged, with the place; kInvalidArgument: not a bbolt file.
/// Lifetime: the bytes must outlive it and all views that it returns.
class BoltFile {
 public:
  static Result<BoltFile> read(std::string_view bytes);

  /// The size of the database; the file may be longer.
  std::uint64_t size() const { return pages_ * page_size_; }

  /// Called for all buckets in order, and after each bucket for its keys.
  struct Visitor {
    std::function<Result<void>(std::string_view bucket)> on_bucket;
    std::function<Result<void>(std::string_view bucket, std::string_view key,
                               std::string_view value)>
        on_key;
  };
  Result<void> visit(const Visitor& visitor) const;

  struct Item {
    std::string_view key{};
    std::string_view value{};
    std::uint64_t position = 0;  ///< for at(); less than size()
  };
  /// Calls `visit` for the keys of one bucket, in order. Errors: also kNotFound: no such bucket.
  Result<void> visit_bucket(std::string_view name,
                            const std::function<Result<void>(const Item&)>& visit) const;
  /// An item that was visited before, so that callers need only remember 8 bytes of it.
  Item at(std::uint64_t position) const;

 private:
  BoltFile(std::string_view bytes, std::uint64_t page_size, std::uint64_t pages, std::uint64_t root)
      : bytes_(bytes), page_size_(page_size), pages_(pages), root_(root) {}

  std::string_view bytes_;
  std::uint64_t page_size_;
  std::uint64_t pages_;
  std::uint64_t root_;
};

}  // namespace etcdmon::snapshot

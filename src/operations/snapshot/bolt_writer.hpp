// snapshot/bolt_writer.hpp: writes a new bbolt file. Each page is written once, leaves first.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace etcdmon::snapshot {

/// Keeps one page and the first key of each leaf in memory.
///
/// Errors: those of `append`, after which the file is unusable.
class BoltWriter {
 public:
  using Append = std::function<Result<void>(std::string_view bytes)>;

  explicit BoltWriter(Append append);

  /// Adds a key to the current bucket. Keys come in ascending runs. The runs may come in any order,
  /// but their ranges must not overlap.
  Result<void> add(std::string_view key, std::string_view value);
  /// The keys since the last call become the bucket `name`. Buckets may come in any order.
  Result<void> end_bucket(std::string_view name);
  /// Returns the meta pages, with which the caller must overwrite the beginning of the file. Until
  /// then, no program takes the file for a database.
  Result<std::string> finish();

 private:
  struct Element {
    std::size_t key_size = 0;
    std::size_t value_size = 0;
    std::uint64_t child = 0;  ///< in a branch
  };
  struct WrittenPage {
    std::string first_key;
    std::uint64_t id = 0;
  };
  enum class Kind : std::uint8_t { kKeys, kBuckets, kBranch };

  Result<void> add_to_leaf(std::string_view key, std::string_view value, Kind kind);
  std::size_t page_bytes() const;
  Result<void> write_page(Kind kind);
  /// Returns the root page.
  Result<std::uint64_t> end_tree(Kind kind);

  Append append_;
  std::string output_;  ///< not passed to `append_` yet
  std::uint64_t pages_;
  std::vector<Element> elements_;  ///< of the page that is being filled
  std::string data_;               ///< their keys and values
  std::vector<WrittenPage> level_;
  std::map<std::string, std::uint64_t> roots_;
};

}  // namespace etcdmon::snapshot

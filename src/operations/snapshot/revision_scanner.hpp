// snapshot/revision_scanner.hpp: finds the revision of a database that is read as a stream.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace etcdmon::snapshot {

/// A stream cannot follow the tree, so this looks at every leaf page. That includes free pages,
/// which hold earlier states of the same data and so do not raise the result.
class RevisionScanner {
 public:
  /// All pieces but the last must consist of whole pages, as those of extract_database() do.
  void add(std::string_view piece);
  /// As SnapshotContents::revision(). nullopt: the first meta page is damaged.
  std::optional<std::int64_t> revision() const;

 private:
  /// Bytes that a page refers to. They may be in its overflow pages, and so in a later piece.
  struct Wanted {
    std::uint64_t offset = 0;
    std::size_t size = 0;
    std::size_t key_size = 0;  ///< the rest is its value
    bool is_bucket = false;
    std::string bytes{};
  };

  void add_page(std::string_view page, std::uint64_t offset);
  void read(const Wanted& found);

  std::uint64_t offset_ = 0;
  std::size_t page_size_ = 0;  ///< 0: unknown
  std::vector<Wanted> wanted_;
  std::int64_t revision_ = 1;
};

}  // namespace etcdmon::snapshot

// prefixes/writes/packed_groups.hpp: the groups of a complete minute, in little memory. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "prefixes/writes/tally.hpp"

namespace etcdmon::prefixes {

/// A flat list of rows with 7 significant digits, which takes about a tenth of the memory of a
/// WriteTally. Most names recur in every minute, so the rows refer to a text that many minutes
/// share.
class PackedGroups {
 public:
  PackedGroups() = default;
  /// Keeps the largest rows that fit into `max_bytes`, including the names that it adds to `names`.
  PackedGroups(const WriteTally& tally, std::shared_ptr<std::string> names, std::size_t max_bytes);

  /// Does not change the total of `tally`.
  void add_to(WriteTally& tally) const;

 private:
  /// A part or a key belongs to the last group before it, and a writer to the last other row.
  enum class Kind : std::uint8_t { kGroup, kPart, kKey, kWriter };
  struct Row {
    std::uint32_t name_at : 22;
    std::uint32_t name_size : 8;
    std::uint32_t kind : 2;
    float writes;
    float deletes;
    float bytes;
  };

  void append(Kind kind, const std::string& name, const WriteLoad& load);
  void append(Kind kind, const std::string& name, const WriteRow& row);

  std::shared_ptr<std::string> names_{};
  std::vector<Row> rows_{};
};

}  // namespace etcdmon::prefixes

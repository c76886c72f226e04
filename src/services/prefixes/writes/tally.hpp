// prefixes/writes/tally.hpp: counts writes by group, namespace, key and writer. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace etcdmon::prefixes {

/// Fractional, because a sampled write stands for several.
struct WriteLoad {
  double writes = 0;  ///< keys that were put or deleted
  double deletes = 0;
  double bytes = 0;  ///< of keys and values

  void add(const WriteLoad& other, double factor = 1);
  bool operator==(const WriteLoad&) const = default;
};

/// &WriteLoad::writes or &WriteLoad::bytes.
using WriteMeasure = double WriteLoad::*;

struct WriteRow {
  WriteLoad load{};
  std::map<std::string, WriteLoad, std::less<>> writers{};  ///< only those that are known

  void add(const WriteRow& other, double factor = 1);
  /// The writer of more than half of `measure`; empty: there is none.
  std::string_view writer(WriteMeasure measure = &WriteLoad::writes) const;
  bool operator==(const WriteRow&) const = default;
};
using WriteRows = std::map<std::string, WriteRow, std::less<>>;

/// The names of parts and keys do not repeat the prefix of the group.
struct WriteGroup : WriteRow {
  /// The namespaces of a resource ("shop/"), or the longer prefixes that anyone may see ("meta/",
  /// "meta/session/"). A part includes the writes of the parts below it.
  WriteRows parts{};
  WriteRows keys{};

  bool operator==(const WriteGroup&) const = default;
};

/// The prefix of a Kubernetes resource, or else the first segment. `shared`: see
/// visible_prefixes().
std::string_view write_group_of(std::string_view key, std::size_t shared = 0);

struct WriteTally {
  /// A put or a deletion.
  struct Write {
    std::string_view key{};
    std::string_view group{};  ///< a prefix of `key`
    std::size_t value_size = 0;
    bool is_delete = false;
    std::string_view writer{};  ///< empty: unknown
    std::size_t shared = 0;     ///< see visible_prefixes()
  };

  /// Each limit applies to the largest by writes, and to the largest by bytes.
  struct Limits {
    std::size_t groups = 8;
    std::size_t parts = 3;  ///< at each depth of a group with a twentieth of the load or more
    std::size_t keys = 3;   ///< of all groups together
    std::size_t writers = 2;
  };
  static constexpr std::size_t kMaxNameBytes = 200;
  /// Of groups, and of keys. Further ones are only counted in the total, or in their group.
  static constexpr std::size_t kMaxCounted = 100'000;

  WriteLoad total{};
  std::map<std::string, WriteGroup, std::less<>> groups{};  ///< by prefix
  std::size_t counted_keys = 0;                             ///< by count()

  void count(const Write& write, double weight = 1);
  void add(const WriteTally& other, double factor = 1);
  /// The part of the total that is in none of the groups.
  WriteLoad others() const;
  /// Only the largest rows, with names that are printable and at most kMaxNameBytes long.
  WriteTally largest(const Limits& limits) const;
};

/// Tried in turn until the rows fit into a limited space.
inline constexpr std::array kEverSmallerLimits =
    std::to_array<WriteTally::Limits>({{},
                                       {.groups = 6, .parts = 2, .keys = 2, .writers = 1},
                                       {.groups = 4, .parts = 1, .keys = 1, .writers = 1},
                                       {.groups = 2, .parts = 1, .keys = 0, .writers = 1},
                                       {.groups = 1, .parts = 0, .keys = 0, .writers = 0},
                                       {.groups = 0, .parts = 0, .keys = 0, .writers = 0}});

}  // namespace etcdmon::prefixes

// interfaces/deletion_source.hpp: the deletions that the monitor has noticed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"

namespace etcdmon::interfaces {

/// The schema Deletions of api/openapi.json explains the fields.
struct ListedDeletion {
  WallTime at{};
  std::int64_t revision = 0;
  std::string target{};
  std::optional<std::int64_t> keys{};
  std::vector<std::string> prefixes{};
  std::string summary{};
  std::string backup{};
  bool in_change_log = false;
  std::string recovery{};
  std::string command{};
  std::string folder{};
  std::optional<WallTime> restored_at{};
};

/// Threads: the loop only.
class DeletionSource {
 public:
  virtual ~DeletionSource() = default;

  /// The newest first.
  virtual std::vector<ListedDeletion> deletions(const std::string& cluster) const = 0;
  /// The command that also finds the deletions that were too small to be noticed.
  virtual std::string search_command(const std::string& cluster) const = 0;
};

}  // namespace etcdmon::interfaces

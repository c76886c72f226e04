// ctl/terminal/transfer_progress.hpp: one line of the terminal with the progress of a transfer.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace etcdmon::ctl {

/// Writes to standard error.
class TransferProgress {
 public:
  void operator()(std::uint64_t done, std::uint64_t total);
  /// "12,000 of 200,000 keys".
  void show_keys(std::int64_t done, std::int64_t total);
  /// "Searched 12,000 of 30,000 revisions", unless the command has only just started.
  void show_revisions(std::int64_t done, std::int64_t total);
  /// Removes the line, before other output.
  void clear();

 private:
  void show(std::string_view text);

  std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  std::chrono::steady_clock::time_point shown_{};
  bool any_ = false;
  std::size_t width_ = 0;  ///< of the last text
};

}  // namespace etcdmon::ctl

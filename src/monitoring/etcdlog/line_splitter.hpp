// etcdlog/line_splitter.hpp: cuts a stream of bytes into lines.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

namespace etcdmon::etcdlog {

/// Needs memory for one line only. LF, CR and NUL end a line: `copytruncate` and power failures
/// leave runs of NUL in a file. Removes byte-order marks; reads UTF-16, which PowerShell writes, as
/// long as it is ASCII.
class LineSplitter {
 public:
  using OnLine = std::function<void(std::string_view line)>;
  /// The rest of longer lines is dropped. etcd's own limit for requests is 1.5 MiB, but the message
  /// and its error are near the beginning.
  static constexpr std::size_t kLongest = std::size_t{64} << 10U;

  explicit LineSplitter(OnLine on_line) : on_line_(std::move(on_line)) {}

  void add(std::string_view bytes);
  /// Passes on a last line without a line end.
  void finish();
  /// How many lines were longer than kLongest.
  std::size_t cut_lines() const { return cut_lines_; }

 private:
  void add_text(std::string_view text);
  void pass_on(std::string_view line);

  OnLine on_line_;
  std::string rest_;  ///< the line that has begun
  std::string narrow_;
  std::size_t cut_lines_ = 0;
  bool begun_ = false;
  bool utf16_ = false;
};

}  // namespace etcdmon::etcdlog

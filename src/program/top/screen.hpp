// top/screen.hpp: the terminal: draws rows, reads keys, and restores it at the end.
#pragma once

#include <chrono>
#include <memory>
#include <string_view>
#include <vector>

#include "os/signals.hpp"
#include "top/row.hpp"
#include "top/size.hpp"
#include "top/state.hpp"

namespace etcdmon::top {

/// Only one may exist at a time. The mouse stays the terminal's, so that text can be selected. The
/// terminal is also restored if the process crashes or is ended by a signal other than SIGKILL.
/// Requests to stop are left for os::StopRequests::last_signal().
/// Threads: the main thread only.
class Screen {
 public:
  /// Null if the terminal cannot be used, for example with TERM=dumb.
  static std::unique_ptr<Screen> open();
  ~Screen();
  Screen(const Screen&) = delete;
  Screen& operator=(const Screen&) = delete;

  Size size() const;
  /// Writes only what has changed.
  void draw(const std::vector<Row>& rows);
  /// Copies to the clipboard, if the terminal supports OSC 52.
  void copy(std::string_view text);

  struct Input {
    std::vector<KeyPress> keys;
    bool closed = false;  ///< the terminal is gone
  };
  /// Waits for keys, at most for `timeout`.
  Input read(std::chrono::milliseconds timeout);

 private:
  struct Terminal;
  explicit Screen(std::unique_ptr<Terminal> terminal);

  std::unique_ptr<Terminal> terminal_;
};

}  // namespace etcdmon::top

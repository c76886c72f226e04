// net/body_stream.hpp: the body of a response that is too large to be held in memory at once.
#pragma once

#include <optional>
#include <string>

namespace etcdmon::net {

/// The server asks for the next piece when the client has taken the last one, and lets other tasks
/// run in between.
///
/// Threads: the loop only.
class BodyStream {
 public:
  BodyStream() = default;
  virtual ~BodyStream() = default;
  BodyStream(const BodyStream&) = delete;
  BodyStream& operator=(const BodyStream&) = delete;

  /// Empty: the body is complete. nullopt: it cannot be completed; the server then closes the
  /// connection without the last chunk, which a client reports as an error.
  virtual std::optional<std::string> next() = 0;
};

}  // namespace etcdmon::net

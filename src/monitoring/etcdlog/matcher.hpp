// etcdlog/matcher.hpp: finds known messages in a log line.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "etcdlog/known_message.hpp"

namespace etcdmon::etcdlog {

/// Searches all texts in one pass over the line, so its time does not depend on their number.
///
/// Threads: find() may be called from any thread, with a `found` of its own.
class Matcher {
 public:
  Matcher();
  ~Matcher();
  Matcher(const Matcher&) = delete;
  Matcher& operator=(const Matcher&) = delete;

  /// Replaces `found` by the messages that `line` contains, the one that explains it first.
  /// Keys and values of clients are not searched. A harmless message does not explain a line whose
  /// level is higher than its own.
  void find(std::string_view line, std::vector<const KnownMessage*>& found) const;

  /// The only instance of the process. Building one takes some milliseconds.
  static const Matcher& instance();

 private:
  struct Texts;
  std::unique_ptr<const Texts> texts_;
};

/// The messages that a user means by a part of their text, such as "space exceeded". Empty if it
/// is too short to tell.
std::vector<const KnownMessage*> messages_with(std::string_view part);

/// Messages that share words with `text`, the most similar first: for texts that contain none.
std::vector<const KnownMessage*> similar_messages(std::string_view text, std::size_t limit);

}  // namespace etcdmon::etcdlog

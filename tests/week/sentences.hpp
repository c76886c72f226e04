// week/sentences.hpp: reads a message sentence by sentence, and judges each of them.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "model/notification.hpp"
#include "week/claims.hpp"

namespace etcdmon::week {

/// A sentence of a message, and what it says.
struct Statement {
  /// That of its claim. Without one, the text with `#` for each digit.
  std::string pattern() const;

  std::string text;
  const Claim* claim = nullptr;  ///< nullptr: not known
  Details details{};
  /// With "still" or "Not resolved": it was also true at the time of the previous message.
  bool says_still = false;
};

/// What a person reads about one incident in a message.
struct Paragraph {
  std::string incident;
  std::set<std::string> alerts;  ///< ids
  std::string cluster;
  bool is_end = false;
  bool is_recovery = false;  ///< it begins with the end of a problem, and others remain
  model::Severity severity = model::Severity::kInfo;
  std::vector<Statement> statements;  ///< those of the title or headline first
  std::size_t named = 0;              ///< number of those of the title or headline
  std::vector<Statement> others;      ///< about other incidents

  Level level() const;
  bool reports_wrong_data() const;
};

const std::vector<const Claim*>& all_claims();
/// The pattern as a sentence.
std::string example_of(const Claim& claim);

Statement read_sentence(const std::string& text);
std::vector<Paragraph> read(const model::Notification& notification);

/// Such as "untrue: {s3} of {shop} [is|are] down". Empty: the statement is true.
std::string find_mistake(const Statement& statement, const Past& past);

}  // namespace etcdmon::week

#include "etcdlog/matcher.hpp"

#include <algorithm>
#include <set>
#include <string>

#include <re2/re2.h>
#include <re2/set.h>

#include "base/ascii_case.hpp"
#include "base/assert.hpp"
#include "etcdlog/line.hpp"

namespace etcdmon::etcdlog {

namespace {

RE2::Options literal_options() {
  RE2::Options options;
  options.set_literal(true);
  options.set_case_sensitive(false);
  // Lines may contain any bytes.
  options.set_encoding(RE2::Options::EncodingLatin1);
  options.set_max_mem(std::int64_t{64} << 20U);
  options.set_log_errors(false);
  return options;
}

std::set<std::string> words_of(std::string_view text) {
  std::set<std::string> words;
  std::string word;
  const auto end_word = [&] {
    // Shorter words say nothing: "to", "of", "is".
    if (word.size() > 2) words.insert(word);
    word.clear();
  };
  for (const char c : text) {
    const char lower = to_lower(c);
    if ((lower >= 'a' && lower <= 'z') || (lower >= '0' && lower <= '9'))
      word += lower;
    else
      end_word();
  }
  end_word();
  return words;
}

// The part of a line that quotes a client's request; empty: none. A key may contain any text.
std::string_view quoted_request(std::string_view line) {
  if (line.find("request") == std::string_view::npos) return {};
  for (const std::string_view name : {"request", "request content"}) {
    if (const auto request = field_of(line, name); !request.empty()) return request;
  }
  return line.find("\" with result \"") == std::string_view::npos
             ? std::string_view()
             : quoted_after(line, "request \"");
}

bool fits_context(const KnownMessage& message, std::string_view line, SourceLevel level) {
  const auto in_line = [line](std::string_view text) {
    return line.find(text) != std::string_view::npos;
  };
  if (message.severity == model::Severity::kInfo &&
      level > std::max(message.level, SourceLevel::kInfo))
    return false;
  return (message.with.empty() || std::ranges::any_of(message.with, in_line)) &&
         std::ranges::none_of(message.unless, in_line);
}

}  // namespace

struct Matcher::Texts {
  RE2::Set set{literal_options(), RE2::UNANCHORED};
  std::vector<const KnownMessage*> owners;  ///< by the index of the text in `set`
};

Matcher::Matcher() {
  auto texts = std::make_unique<Texts>();
  for (const auto& message : known_messages()) {
    for (const auto& [text, first, last] : message.texts) {
      const int index = texts->set.Add(re2::StringPiece(text.data(), text.size()), nullptr);
      ETCDMON_ASSERT(index == static_cast<int>(texts->owners.size()));
      texts->owners.push_back(&message);
    }
  }
  const bool compiled = texts->set.Compile();
  ETCDMON_ASSERT(compiled);
  texts_ = std::move(texts);
}

Matcher::~Matcher() = default;

void Matcher::find(std::string_view line, std::vector<const KnownMessage*>& found) const {
  found.clear();
  thread_local std::vector<int> indexes;
  thread_local std::string without_request;
  if (const auto request = quoted_request(line); !request.empty()) {
    without_request = line;
    without_request.erase(static_cast<std::size_t>(request.data() - line.data()), request.size());
    line = without_request;
  }
  if (!texts_->set.Match(re2::StringPiece(line.data(), line.size()), &indexes)) return;
  for (const int index : indexes) found.push_back(texts_->owners[static_cast<std::size_t>(index)]);
  // All are elements of one array, in the order in which they explain a line.
  std::ranges::sort(found);
  const auto [repeated, end] = std::ranges::unique(found);
  found.erase(repeated, end);
  const auto level = level_of(line);
  std::erase_if(found, [&](const auto* message) { return !fits_context(*message, line, level); });
  // The end of the process matters more than a timeout that the same line mentions.
  if (level >= SourceLevel::kFatal)
    std::ranges::stable_sort(found, std::greater{}, &KnownMessage::severity);
}

const Matcher& Matcher::instance() {
  static const Matcher kMatcher;
  return kMatcher;
}

std::vector<const KnownMessage*> messages_with(std::string_view part) {
  constexpr std::size_t kShortest = 10;
  std::vector<const KnownMessage*> messages;
  if (part.size() < kShortest) return messages;
  const auto wanted = to_lower(part);
  for (const auto& message : known_messages()) {
    const auto has_part = [&](const LogText& known) {
      return to_lower(known.text).find(wanted) != std::string::npos;
    };
    if (std::ranges::any_of(message.texts, has_part)) messages.push_back(&message);
  }
  return messages;
}

std::vector<const KnownMessage*> similar_messages(std::string_view text, std::size_t limit) {
  const auto wanted = words_of(text);
  struct Similar {
    const KnownMessage* message;
    double share;
  };
  std::vector<Similar> similar;
  for (const auto& message : known_messages()) {
    double best = 0;
    for (const auto& known : message.texts) {
      const auto words = words_of(known.text);
      const auto shared = static_cast<double>(
          std::ranges::count_if(words, [&](const auto& word) { return wanted.contains(word); }));
      const auto all = static_cast<double>(words.size() + wanted.size()) - shared;
      best = std::max(best, all > 0 ? shared / all : 0);
      // It is in the text, but did not fit the context.
      if (text.find(known.text) != std::string_view::npos) best = 1;
    }
    // Two words of five.
    constexpr double kSimilar = 0.4;
    if (best >= kSimilar) similar.push_back({&message, best});
  }
  std::ranges::stable_sort(similar, std::greater{}, &Similar::share);
  std::vector<const KnownMessage*> messages;
  for (const auto& [message, share] : similar) {
    if (messages.size() < limit) messages.push_back(message);
  }
  return messages;
}

}  // namespace etcdmon::etcdlog

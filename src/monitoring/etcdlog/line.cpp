#include "etcdlog/line.hpp"

#include <algorithm>
#include <array>

#include <boost/algorithm/string/replace.hpp>
#include <boost/algorithm/string/trim.hpp>
#include <fmt/format.h>
#include <re2/re2.h>

#include "base/ascii_case.hpp"
#include "base/printable_text.hpp"

namespace etcdmon::etcdlog {

using std::string_view;

namespace {

constexpr auto kNone = string_view::npos;

// Removes escape sequences such as "\x1b[33m".
void remove_colours(std::string& text) {
  std::string plain;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '\x1b') {
      plain += text[i];
      continue;
    }
    if (i + 1 < text.size() && text[i + 1] == '[') {
      ++i;
      // Parameters end with a byte from '@' to '~'.
      while (i + 1 < text.size() && (text[i + 1] < '@' || text[i + 1] > '~')) ++i;
      ++i;
    }
  }
  text = std::move(plain);
}

// Docker and `journalctl -o json` put the line of etcd into a string of an outer object.
bool has_inner_object(string_view line) {
  return line.starts_with('{') && line.find("\"{\\\"level\\\"") != kNone;
}

string_view word_at(string_view text, std::size_t begin, string_view end_characters) {
  return text.substr(begin, text.find_first_of(end_characters, begin) - begin);
}

void read_prefix(LogLine& line) {
  const auto text = line.text;
  constexpr string_view kPod = "[pod/";
  if (text.starts_with(kPod)) {
    line.member = word_at(text, kPod.size(), "/]");
    return;
  }
  constexpr std::size_t kPrefix = 120;
  auto prefix = text.substr(0, kPrefix);
  prefix = prefix.substr(0, prefix.find('{'));
  // "etcd1-1  | " of docker compose, but not "2026-03-01 10:00:00.000000 W | " of etcd.
  const auto bar = prefix.find(" | ");
  const auto name = word_at(prefix, 0, " ");
  if (bar != kNone && !name.empty() && prefix.find_first_not_of(' ', name.size()) == bar + 1) {
    line.member = name;
    line.from_compose = true;
    return;
  }
  // "10:00:00 m1 etcd[812]: "
  static const RE2 kJournal(R"(\d\d:\d\d:\d\d\S* (\S+) ([^\s\[]+)\[\d+\]: )", RE2::Latin1);
  re2::StringPiece host;
  re2::StringPiece process;
  if (prefix.find("]: ") != kNone &&
      RE2::PartialMatch({prefix.data(), prefix.size()}, kJournal, &host, &process)) {
    line.member = {host.data(), host.size()};
    line.process = {process.data(), process.size()};
    return;
  }
  line.member = field_of(text, "_HOSTNAME");
  if (!line.member.empty()) line.process = field_of(text, "SYSLOG_IDENTIFIER");
}

// "etcd 10:00:00.12 WARN  ==> text", perhaps behind a prefix.
struct BitnamiLine {
  string_view level;  ///< empty in the welcome banner
  string_view text;
};

std::optional<BitnamiLine> as_bitnami_line(string_view line) {
  constexpr std::size_t kPrefix = 200;
  auto head = line.substr(0, kPrefix);
  head = head.substr(0, head.find('{'));
  if (head.find("etcd ") == kNone) return std::nullopt;
  static const RE2 kStart(R"((?:^|\s)etcd \d\d:\d\d:\d\d\.\d\d(?: +|$)(?:([A-Z]+) +==> ?)?)",
                          RE2::Latin1);
  re2::StringPiece rest(head.data(), head.size());
  re2::StringPiece level;
  if (!RE2::FindAndConsume(&rest, kStart, &level)) return std::nullopt;
  return BitnamiLine{{level.data(), level.size()}, line.substr(head.size() - rest.size())};
}

struct LevelName {
  string_view name;
  SourceLevel level;
};

// By the beginning of its name, since programs write "warn", "WARNING", "err" or "ERRO".
SourceLevel named_level(string_view name) {
  constexpr auto kLevels = std::to_array<LevelName>({{"info", SourceLevel::kInfo},
                                                     {"debu", SourceLevel::kInfo},
                                                     {"trace", SourceLevel::kInfo},
                                                     {"notice", SourceLevel::kInfo},
                                                     {"warn", SourceLevel::kWarn},
                                                     {"err", SourceLevel::kError},
                                                     {"severe", SourceLevel::kError},
                                                     {"fata", SourceLevel::kFatal},
                                                     {"crit", SourceLevel::kFatal},
                                                     {"alert", SourceLevel::kFatal},
                                                     {"emerg", SourceLevel::kFatal},
                                                     {"panic", SourceLevel::kPanic},
                                                     {"dpanic", SourceLevel::kPanic}});
  const auto lower = to_lower(name.substr(0, 6));
  const auto* const found = std::ranges::find_if(
      kLevels, [&](const LevelName& level) { return lower.starts_with(level.name); });
  return found == kLevels.end() ? SourceLevel::kNone : found->level;
}

// "ERROR" as a word, "[error]" or "<error>".
SourceLevel word_level(string_view head) {
  static const RE2 kLevel(
      R"(\b(INFO|DEBUG?|TRACE|NOTICE|WARN(?:ING)?|ERR(?:OR?)?|SEVERE|FATAL?|CRIT(?:ICAL)?|PANIC)\b)"
      R"(|[\[<]((?i:info|debug|notice|warn(?:ing)?|err(?:or)?|fatal|crit(?:ical)?|alert|emerg))[\]>])",
      RE2::Latin1);
  std::string word;
  std::string bracketed;
  RE2::PartialMatch({head.data(), head.size()}, kLevel, &word, &bracketed);
  return named_level(word + bracketed);
}

// The letters of capnslog and klog.
SourceLevel letter_level(char letter) {
  switch (letter) {
    case 'C':
    case 'F':
      return SourceLevel::kFatal;
    case 'E':
      return SourceLevel::kError;
    case 'W':
      return SourceLevel::kWarn;
    case 'I':
    case 'N':
    case 'D':
      return SourceLevel::kInfo;
    default:
      return SourceLevel::kNone;
  }
}

// Behind the prefixes of journald ("etcd[812]: "), capnslog (" W | "), klog ("status.go:71] ") and
// zap's format for consoles ("raft.go:42\t").
string_view without_prefix(string_view line) {
  constexpr std::size_t kPrefix = 200;
  const auto prefix = line.substr(0, kPrefix);
  std::size_t begin = 0;
  for (const string_view end : {"]: ", " | "}) {
    const auto at = prefix.find(end, begin);
    if (at != kNone) begin = at + end.size();
  }
  const auto source = prefix.find(".go:", begin);
  const auto end = source == kNone ? kNone : prefix.find_first_of("]\t", source);
  if (end != kNone) begin = line.find_first_not_of(' ', end + 1);
  return begin == kNone ? string_view() : line.substr(begin, line.find('\t', begin) - begin);
}

// Also without the time and level of Bitnami's scripts, or of Patroni ("10:00:00,123 ERROR: ").
string_view text_of(string_view line) {
  if (const auto bitnami = as_bitnami_line(line)) return bitnami->text;
  static const RE2 kPatroni(R"([-\d]{10} [:\d]{8},\d{3} [A-Z]+: )", RE2::Latin1);
  const auto text = without_prefix(line);
  re2::StringPiece rest(text.data(), text.size());
  RE2::Consume(&rest, kPatroni);
  return {rest.data(), rest.size()};
}

// "E0301 10:00:00.123456       1 status.go:71] …", perhaps behind a prefix.
SourceLevel klog_level(string_view head) {
  const auto source = head.find(".go:");
  if (source == kNone) return SourceLevel::kNone;
  constexpr string_view kDigits = "0123456789";
  for (std::size_t i = 0; i + 5 < source; ++i) {
    const bool starts = i == 0 || head[i - 1] == ' ' || head[i - 1] == '"';
    if (starts && head[i + 5] == ' ' && head.substr(i + 1, 4).find_first_not_of(kDigits) == kNone)
      return letter_level(head[i]);
  }
  return SourceLevel::kNone;
}

}  // namespace

void remove_escapes(std::string& text) {
  std::size_t out = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    char c = text[i];
    if (c == '\\' && i + 1 < text.size()) {
      c = text[++i];
      if (c == 'n' || c == 't' || c == 'r') c = ' ';
    }
    text[out++] = c;
  }
  text.resize(out);
}

string_view quoted_after(string_view line, string_view opening) {
  const auto at = line.find(opening);
  if (at == kNone) return {};
  const auto begin = at + opening.size();
  auto end = begin;
  while (end < line.size() && line[end] != '"') end += line[end] == '\\' ? 2 : 1;
  return line.substr(begin, std::min(end, line.size()) - begin);
}

string_view field_of(string_view line, string_view name) {
  for (auto at = line.find(name, 1); at != kNone; at = line.find(name, at + 1)) {
    auto rest = line.substr(at + name.size());
    if (line[at - 1] != '"' || !rest.starts_with("\":")) continue;
    rest.remove_prefix(rest.starts_with("\": ") ? 3 : 2);
    return rest.starts_with('"') ? quoted_after(rest, "\"") : word_at(rest, 0, ",}");
  }
  return {};
}

std::string excerpt_of(string_view text) {
  constexpr std::size_t kLongest = 240;
  if (text.size() <= kLongest) return printable_line(text);
  auto end = kLongest;
  // Not within a character.
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xC0U) == 0x80) --end;
  return printable_line(text.substr(0, end)) + "…";
}

LogLine LineParser::parse(string_view line) {
  const bool coloured = line.find('\x1b') != kNone;
  const bool nested = has_inner_object(line);
  // Chats and web pages replace spaces.
  constexpr string_view kNoBreakSpace = "\xC2\xA0";
  const bool pasted = line.find(kNoBreakSpace) != kNone;
  if (coloured || nested || pasted) {
    plain_ = line;
    if (nested) remove_escapes(plain_);
    if (coloured) remove_colours(plain_);
    if (pasted) boost::algorithm::replace_all(plain_, kNoBreakSpace, " ");
    line = plain_;
  }
  LogLine parsed{.text = line};
  read_prefix(parsed);
  parsed.from_bitnami = as_bitnami_line(line).has_value();
  if (const auto time = times_.find(line)) {
    parsed.at = time->at;
    parsed.year_is_assumed = !times_.knows_year();
  }
  return parsed;
}

SourceLevel level_of(string_view line) {
  if (const auto bitnami = as_bitnami_line(line))
    return std::max(named_level(bitnami->level), SourceLevel::kInfo);
  for (const string_view name : {"level", "severity", "levelname"}) {
    const auto level = named_level(field_of(line, name));
    if (level != SourceLevel::kNone) return level;
  }
  constexpr string_view kLogrus = "level=";
  const auto logrus = line.find(kLogrus);
  if (logrus != kNone && (logrus == 0 || line[logrus - 1] == ' ')) {
    const auto level = named_level(line.substr(logrus + kLogrus.size()));
    if (level != SourceLevel::kNone) return level;
  }
  // "2026-03-01 10:00:00.000000 W | etcdserver: …"
  const auto head = line.substr(0, 200);
  for (auto bar = head.find(" | "); bar != kNone; bar = head.find(" | ", bar + 1)) {
    const auto level =
        bar >= 2 && head[bar - 2] == ' ' ? letter_level(head[bar - 1]) : SourceLevel::kNone;
    if (level != SourceLevel::kNone) return level;
  }
  const auto tab = line.find('\t');
  if (tab != kNone && line.find('\t', tab + 1) != kNone) {
    const auto level = named_level(line.substr(tab + 1));
    if (level != SourceLevel::kNone) return level;
  }
  const auto text = without_prefix(line);
  if (text.starts_with("panic: ") || text.starts_with("fatal error: ")) return SourceLevel::kPanic;
  const auto klog = klog_level(head);
  return klog != SourceLevel::kNone ? klog : word_level(head);
}

bool reads_like_error(string_view line) {
  // Stack traces and usage texts are indented, and belong to the line above them.
  if (line.starts_with(' ') || line.starts_with('\t')) {
    if (line.find(": ") == kNone) return false;
  }
  static const RE2 kWords(
      R"((?i)(^|[\s"'(\[])(\w*error|[\w.]*exception|fail(s|ed|ure)?|fatal|cannot|can't|could not|couldn't|unable to)"
      R"(|invalid|refused|denied|timed out|not found|no such|killed|segfault|segmentation fault|traceback))"
      R"(($|[\s:,;!)\]]|\.($|\s)))",
      RE2::Latin1);
  return RE2::PartialMatch({line.data(), line.size()}, kWords);
}

std::string message_of(string_view line) {
  // Of logrus, zap, journald, docker and other programs.
  std::string message(quoted_after(line, " msg=\""));
  for (const string_view name : {"msg", "MESSAGE", "log", "message"}) {
    if (message.empty()) message = field_of(line, name);
  }
  auto error = field_of(line, "error");
  if (error.empty()) error = field_of(line, "panic");
  if (message.empty())
    message = text_of(line);
  else if (!error.empty())
    message = fmt::format("{}: {}", message, error);
  remove_escapes(message);
  boost::algorithm::trim(message);
  return excerpt_of(message);
}

void LineSplitter::add(std::string_view bytes) {
  if (bytes.empty()) return;
  if (!begun_) {
    begun_ = true;
    utf16_ = bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF");
    if (utf16_) bytes.remove_prefix(2);
  }
  if (!utf16_) {
    add_text(bytes);
    return;
  }
  narrow_.clear();
  std::ranges::copy_if(bytes, std::back_inserter(narrow_), [](char c) { return c != '\0'; });
  add_text(narrow_);
}

void LineSplitter::add_text(std::string_view text) {
  const auto is_end = [](char c) { return c == '\n' || c == '\r' || c == '\0'; };
  while (!text.empty()) {
    const std::string_view part(text.begin(), std::ranges::find_if(text, is_end));
    const bool is_complete = part.size() < text.size();
    // One byte more than the limit shows that the line is cut.
    if (!is_complete || !rest_.empty()) rest_ += part.substr(0, kLongest + 1 - rest_.size());
    if (!is_complete) return;
    pass_on(rest_.empty() ? part : std::string_view(rest_));
    rest_.clear();
    text.remove_prefix(part.size());
    text = {std::ranges::find_if_not(text, is_end), text.end()};
  }
}

void LineSplitter::pass_on(std::string_view line) {
  if (line.size() > kLongest) ++cut_lines_;
  line = line.substr(0, kLongest);
  // Concatenated files have several.
  if (line.starts_with("\xEF\xBB\xBF")) line.remove_prefix(3);
  if (line.find_first_not_of(" \t") != std::string_view::npos) on_line_(line);
}

void LineSplitter::finish() {
  pass_on(rest_);
  rest_.clear();
}

}  // namespace etcdmon::etcdlog

#include "promql/template_functions.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cmath>
#include <compare>
#include <memory>
#include <span>

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/printf.h>
#include <re2/re2.h>

#include "base/ascii_case.hpp"
#include "base/calendar.hpp"
#include "base/digits.hpp"
#include "base/json_text.hpp"
#include "os/from_chars.hpp"
#include "promql/replacement.hpp"
#include "promql/template.hpp"

namespace etcdmon::promql {

namespace {

double number_of(const TemplateItem& item) {
  if (const auto* number = std::get_if<double>(&item)) return *number;
  const auto text = template_text(item);
  double value = std::nan("");
  os::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

// --- numbers ---

std::string four_digits(double value, std::string_view behind) {
  if (!std::isfinite(value)) return go_number(value) + std::string(behind);
  return fmt::sprintf("%.4g", value) + std::string(behind);
}

std::string with_small_prefix(double value, std::string_view behind) {
  static constexpr std::array<std::string_view, 8> kPrefixes{"m", "u", "n", "p",
                                                             "f", "a", "z", "y"};
  std::string_view prefix;
  for (const auto next : kPrefixes) {
    if (std::abs(value) >= 1) break;
    prefix = next;
    value *= 1e3;
  }
  return four_digits(value, std::string(prefix) + std::string(behind));
}

std::string with_large_prefix(double value, double base,
                              std::span<const std::string_view> prefixes) {
  std::string_view prefix;
  for (const auto next : prefixes) {
    if (std::abs(value) < base) break;
    prefix = next;
    value /= base;
  }
  return four_digits(value, prefix);
}

TemplateItem humanize(const TemplateItems& items) {
  static constexpr std::array<std::string_view, 8> kPrefixes{"k", "M", "G", "T",
                                                             "P", "E", "Z", "Y"};
  const double value = number_of(items.back());
  if (value == 0 || !std::isfinite(value)) return four_digits(value, "");
  if (std::abs(value) < 1) return with_small_prefix(value, "");
  return with_large_prefix(value, 1e3, kPrefixes);
}

TemplateItem humanize1024(const TemplateItems& items) {
  static constexpr std::array<std::string_view, 8> kPrefixes{"ki", "Mi", "Gi", "Ti",
                                                             "Pi", "Ei", "Zi", "Yi"};
  const double value = number_of(items.back());
  if (std::abs(value) <= 1 || !std::isfinite(value)) return four_digits(value, "");
  constexpr double kBase = 1024;
  return with_large_prefix(value, kBase, kPrefixes);
}

TemplateItem humanize_duration(const TemplateItems& items) {
  double value = number_of(items.back());
  if (!std::isfinite(value)) return four_digits(value, "");
  if (value == 0) return std::string("0s");
  if (std::abs(value) < 1) return with_small_prefix(value, "s");
  const std::string sign = value < 0 ? "-" : "";
  value = std::abs(value);
  constexpr double kMost = 9e18;
  const auto whole = static_cast<std::int64_t>(std::min(value, kMost));
  const auto seconds = whole % 60;
  const auto minutes = whole / 60 % 60;
  const auto hours = whole / 3600 % 24;
  const auto days = whole / 86'400;
  if (days != 0) return fmt::format("{}{}d {}h {}m {}s", sign, days, hours, minutes, seconds);
  if (hours != 0) return fmt::format("{}{}h {}m {}s", sign, hours, minutes, seconds);
  if (minutes != 0) return fmt::format("{}{}m {}s", sign, minutes, seconds);
  return sign + four_digits(value, "s");
}

TemplateItem humanize_percentage(const TemplateItems& items) {
  constexpr double kHundred = 100;
  return four_digits(number_of(items.back()) * kHundred, "%");
}

TemplateItem humanize_timestamp(const TemplateItems& items) {
  const double value = number_of(items.back());
  constexpr double kMost = 2e11;  // beyond the year 8000
  if (!std::isfinite(value) || std::abs(value) > kMost) return four_digits(value, "");
  const auto millis = static_cast<std::int64_t>(std::floor(value * 1e3));
  const auto seconds = millis >= 0 ? millis / 1'000 : (millis - 999) / 1'000;
  auto text = fmt::format("{:%Y-%m-%d %H:%M:%S}", calendar_time(seconds));
  if (const auto rest = millis - seconds * 1'000; rest != 0) {
    auto fraction = fmt::format(".{:03}", rest);
    fraction.erase(fraction.find_last_not_of('0') + 1);
    text += fraction;
  }
  return text + " +0000 UTC";
}

// Position of the verb in the directive at `at`: %, flags, width, precision, verb. npos: not
// supported.
std::size_t verb_of(std::string_view format, std::size_t at) {
  constexpr std::size_t kWidest = 3;
  constexpr std::size_t kMostPrecise = 2;
  const auto skip = [format](std::size_t from, std::string_view any, std::size_t most) {
    std::size_t count = 0;
    while (count < most && from + count < format.size() &&
           any.find(format[from + count]) != std::string_view::npos)
      ++count;
    return from + count;
  };
  constexpr std::string_view kDigits = "0123456789";
  at = skip(skip(at + 1, "+-# 0", format.size()), kDigits, kWidest);
  if (at < format.size() && format[at] == '.') at = skip(at + 1, kDigits, kMostPrecise);
  return at < format.size() && std::string_view("fFeEgGsvq%").find(format[at]) != std::string::npos
             ? at
             : std::string::npos;
}

TemplateItem print_formatted(const TemplateItems& items) {
  const auto format = template_text(items[0]);
  std::string out;
  std::size_t next = 1;
  for (std::size_t at = 0; at < format.size(); ++at) {
    const auto verb = format[at] == '%' ? verb_of(format, at) : std::string::npos;
    if (verb == std::string::npos) {
      out += format[at];
      continue;
    }
    const auto flags = format.substr(at, verb - at);
    const char letter = format[verb];
    at = verb;
    if (letter == '%') {
      out += '%';
    } else if (next >= items.size()) {
      out += fmt::format("%!{}(MISSING)", letter);
    } else if (letter == 's' || letter == 'v') {
      out += fmt::sprintf(flags + "s", template_text(items[next++]));
    } else if (letter == 'q') {
      out += '"' + template_text(items[next++]) + '"';
    } else {
      out += fmt::sprintf(flags + letter, number_of(items[next++]));
    }
  }
  return out;
}

char upper(char c) {
  return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
}
bool in_word(char c) {
  return is_letter_or_digit(c) || c == '_' || static_cast<unsigned char>(c) >= 0x80;
}

TemplateItem to_upper(const TemplateItems& items) {
  auto text = template_text(items.back());
  std::ranges::transform(text, text.begin(), upper);
  return text;
}
TemplateItem to_lower(const TemplateItems& items) {
  return etcdmon::to_lower(template_text(items.back()));
}
TemplateItem title(const TemplateItems& items) {
  auto text = template_text(items.back());
  bool starts = true;
  for (char& c : text) {
    if (starts) c = upper(c);
    starts = !in_word(c);
  }
  return text;
}

// "10.0.0.1:2379" without the port.
TemplateItem strip_port(const TemplateItems& items) {
  auto text = template_text(items.back());
  const auto colon = text.rfind(':');
  const bool several = text.find(':') != colon;  // an IPv6 address needs brackets
  if (colon == std::string::npos || (several && !text.starts_with('['))) return text;
  const auto host = text.substr(0, colon);
  return host.starts_with('[') && host.ends_with(']') ? host.substr(1, host.size() - 2) : host;
}

// "etcd1.example.org:2379" becomes "etcd1:2379"; an address is unchanged.
TemplateItem strip_domain(const TemplateItems& items) {
  const auto text = template_text(items.back());
  const auto port = std::min(text.rfind(':'), text.size());
  const auto host = text.substr(0, port);
  const bool address = host.find_first_not_of("0123456789.") == std::string::npos ||
                       host.find(':') != std::string::npos;
  return address ? text : host.substr(0, host.find('.')) + text.substr(port);
}

// --- patterns ---

std::unique_ptr<const re2::RE2> pattern_of(const TemplateItem& item) {
  return std::make_unique<const re2::RE2>(template_text(item), re2::RE2::Quiet);
}

// reReplaceAll pattern replacement text
TemplateItem replace_all(const TemplateItems& items) {
  const auto pattern = pattern_of(items[0]);
  const auto replacement = template_text(items[1]);
  auto text = template_text(items[2]);
  if (!pattern->ok()) return text;
  std::vector<re2::StringPiece> groups(
      static_cast<std::size_t>(pattern->NumberOfCapturingGroups()) + 1);
  std::string out;
  std::size_t done = 0;
  std::size_t from = 0;
  while (from <= text.size() && pattern->Match(text, from, text.size(), re2::RE2::UNANCHORED,
                                               groups.data(), static_cast<int>(groups.size()))) {
    const auto start = static_cast<std::size_t>(groups[0].data() - text.data());
    const auto end = start + groups[0].size();
    out += text.substr(done, start - done);
    // As in Go, an empty match directly after another match is ignored.
    if (end > done || start == 0) {
      std::vector<std::string_view> texts;
      for (const auto& group : groups) texts.emplace_back(group.data(), group.size());
      out += insert_groups(replacement, texts, pattern->NamedCapturingGroups());
    }
    done = end;
    const auto step = from < text.size() ? std::max<std::size_t>(
                                               1, utf8_length(std::string_view(text).substr(from)))
                                         : 1;
    from = std::max(from + step, end);
  }
  return out + text.substr(std::min(done, text.size()));
}

TemplateItem matches(const TemplateItems& items) {
  const auto pattern = pattern_of(items[0]);
  return pattern->ok() && re2::RE2::PartialMatch(template_text(items[1]), *pattern);
}

// --- conditions and texts ---

std::partial_ordering order_of(const TemplateItem& left, const TemplateItem& right) {
  if (std::holds_alternative<double>(left) || std::holds_alternative<double>(right))
    return number_of(left) <=> number_of(right);
  return template_text(left) <=> template_text(right);
}

TemplateItem equals(const TemplateItems& items) {
  return std::any_of(items.begin() + 1, items.end(), [&](const TemplateItem& other) {
    return std::is_eq(order_of(items[0], other));
  });
}
template <bool (*Holds)(std::partial_ordering)>
TemplateItem compares(const TemplateItems& items) {
  return Holds(order_of(items[0], items[1]));
}

// The first argument that decides, or the last one.
TemplateItem first_with(const TemplateItems& items, bool truth) {
  for (const auto& item : items) {
    if (is_true(item) == truth) return item;
  }
  return items.back();
}

TemplateItem length(const TemplateItems& items) {
  const auto* const labels = std::get_if<Labels>(&items[0]);
  const auto size = labels != nullptr ? labels->size() : template_text(items[0]).size();
  return static_cast<double>(size);
}

TemplateItem index(const TemplateItems& items) {
  const auto* const labels = std::get_if<Labels>(&items[0]);
  const auto found =
      labels == nullptr ? Labels::const_iterator{} : labels->find(template_text(items[1]));
  return labels == nullptr || found == labels->end() ? std::string() : found->second;
}

// Go puts a space only between two values that are not texts.
TemplateItem print(const TemplateItems& items) {
  std::string out;
  for (std::size_t i = 0; i < items.size(); ++i) {
    const auto is_text = [&](std::size_t at) {
      return std::holds_alternative<std::string>(items[at]);
    };
    if (i > 0 && !is_text(i) && !is_text(i - 1)) out += ' ';
    out += template_text(items[i]);
  }
  return out;
}

TemplateItem same(const TemplateItems& items) {
  return items[0];
}

constexpr std::size_t kAny = 100;
constexpr std::array kFunctions = std::to_array<TemplateFunction>({
    {"humanize", &humanize},
    {"humanize1024", &humanize1024},
    {"humanizeDuration", &humanize_duration},
    {"humanizePercentage", &humanize_percentage},
    {"humanizeTimestamp", &humanize_timestamp},
    {"printf", &print_formatted, 1, kAny},
    {"print", &print, 1, kAny},
    {"toUpper", &to_upper},
    {"toLower", &to_lower},
    {"title", &title},
    {"stripPort", &strip_port},
    {"stripDomain", &strip_domain},
    {"safeHtml", &same},
    {"reReplaceAll", &replace_all, 3, 3},
    {"match", &matches, 2, 2},
    {"len", &length},
    {"index", &index, 2, 2},
    {"not", [](const TemplateItems& items) -> TemplateItem { return !is_true(items[0]); }},
    {"and", [](const TemplateItems& items) { return first_with(items, false); }, 1, kAny},
    {"or", [](const TemplateItems& items) { return first_with(items, true); }, 1, kAny},
    {"eq", &equals, 2, kAny},
    {"ne", &compares<&std::is_neq>, 2, 2},
    {"lt", &compares<&std::is_lt>, 2, 2},
    {"le", &compares<&std::is_lteq>, 2, 2},
    {"gt", &compares<&std::is_gt>, 2, 2},
    {"ge", &compares<&std::is_gteq>, 2, 2},
});

std::optional<std::string> format_fault(const std::string& format) {
  for (auto at = format.find('%'); at != std::string::npos; at = format.find('%', at + 1)) {
    at = verb_of(format, at);
    if (at != std::string::npos) continue;
    return fmt::format("printf \"{}\": use %.2f, %g, %s or %v; values are not integers", format);
  }
  return std::nullopt;
}

}  // namespace

const TemplateFunction* find_template_function(std::string_view name) {
  const auto* const found = std::ranges::find(kFunctions, name, &TemplateFunction::name);
  return found == kFunctions.end() ? nullptr : found;
}

std::optional<std::string> first_argument_fault(const TemplateFunction& function,
                                                const std::string& text) {
  if (function.call == &print_formatted) return format_fault(text);
  if (function.call != &replace_all && function.call != &matches) return std::nullopt;
  const re2::RE2 pattern(text, re2::RE2::Quiet);
  if (pattern.ok()) return std::nullopt;
  return fmt::format("{} \"{}\": this is not a valid pattern: {}", function.name, text,
                     pattern.error());
}

std::string template_text(const TemplateItem& item) {
  if (const auto* number = std::get_if<double>(&item)) return go_number(*number);
  if (const auto* truth = std::get_if<bool>(&item)) return *truth ? "true" : "false";
  if (const auto* text = std::get_if<std::string>(&item)) return *text;
  std::string out;
  for (const auto& [name, value] : std::get<Labels>(item))
    out += fmt::format("{}{}:{}", out.empty() ? "" : " ", name, value);
  return fmt::format("map[{}]", out);
}

bool is_true(const TemplateItem& item) {
  if (const auto* number = std::get_if<double>(&item)) return *number != 0;
  if (const auto* truth = std::get_if<bool>(&item)) return *truth;
  if (const auto* text = std::get_if<std::string>(&item)) return !text->empty();
  return !std::get<Labels>(item).empty();
}

std::string go_number(double value) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value > 0 ? "+Inf" : "-Inf";
  constexpr double kLargestPlain = 1e21;
  constexpr double kSmallestPlain = 1e-4;
  const double size = std::abs(value);
  const bool plain = size == 0 || (size >= kSmallestPlain && size < kLargestPlain);
  std::array<char, 64> text{};
  const auto written =
      std::to_chars(text.data(), text.data() + text.size(), value,
                    plain ? std::chars_format::fixed : std::chars_format::scientific);
  return {text.data(), written.ptr};
}

}  // namespace etcdmon::promql

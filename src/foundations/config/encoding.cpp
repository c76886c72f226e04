#include "config/encoding.hpp"

#include <array>
#include <cstdint>
#include <optional>

#include <boost/locale/encoding_utf.hpp>

namespace etcdmon::config {

namespace {

using namespace std::string_view_literals;

struct Mark {
  std::string_view bytes;
  const char* encoding;
};
// UTF-32LE begins with the mark of UTF-16LE, so it is first.
constexpr std::array kMarks = std::to_array<Mark>({{"\xEF\xBB\xBF"sv, "UTF-8"},
                                                   {"\xFF\xFE\x00\x00"sv, "UTF-32LE"},
                                                   {"\x00\x00\xFE\xFF"sv, "UTF-32BE"},
                                                   {"\xFF\xFE"sv, "UTF-16LE"},
                                                   {"\xFE\xFF"sv, "UTF-16BE"}});

template <class Unit>
std::optional<std::string> from_units(std::string_view bytes, bool is_big_endian) {
  namespace conv = boost::locale::conv;
  if (bytes.size() % sizeof(Unit) != 0) return std::nullopt;
  std::basic_string<Unit> units(bytes.size() / sizeof(Unit), Unit{});
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    const auto place = is_big_endian ? sizeof(Unit) - 1 - i % sizeof(Unit) : i % sizeof(Unit);
    const unsigned byte = static_cast<unsigned char>(bytes[i]);
    units[i / sizeof(Unit)] |= static_cast<Unit>(byte << (8 * place));
  }
  try {
    return conv::utf_to_utf<char>(units, conv::stop);
  } catch (const conv::conversion_error&) {
    return std::nullopt;
  }
}

std::optional<std::string> converted(std::string_view bytes, std::string_view encoding) {
  const bool is_big_endian = encoding.ends_with("BE");
  if (encoding.starts_with("UTF-32")) return from_units<char32_t>(bytes, is_big_endian);
  if (encoding.starts_with("UTF-16")) return from_units<char16_t>(bytes, is_big_endian);
  return from_units<char>(bytes, false);
}

std::string with_newlines(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool before_newline = i + 1 < text.size() && text[i + 1] == '\n';
    if (text[i] != '\r')
      out += text[i];
    else if (!before_newline)
      out += '\n';
  }
  return out;
}

}  // namespace

std::string decode_marked(std::string_view bytes) {
  for (const auto& [mark, encoding] : kMarks) {
    if (!bytes.starts_with(mark)) continue;
    if (auto text = converted(bytes.substr(mark.size()), encoding)) return *std::move(text);
    break;
  }
  return std::string(bytes);
}

std::string decode_text(std::string_view bytes) {
  return with_newlines(decode_marked(bytes));
}

}  // namespace etcdmon::config

#include "backup/changes/segment_name.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <vector>

#include <fmt/format.h>

#include "base/integer_text.hpp"
#include "base/rfc3339.hpp"

namespace etcdmon::backup {

namespace {

constexpr std::array<std::string_view, 7> kCauseNames{"start",   "compacted", "behind", "restored",
                                                      "storage", "skipped",   "clock"};
constexpr std::string_view kSegmentEnding = ".log.gz";
constexpr std::string_view kEncryptedEnding = ".age";
// Leaves room to compute with revisions.
constexpr std::int64_t kHighestRevision = INT64_MAX - 2;

std::vector<std::string_view> parts_of_name(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  for (auto end = text.find(separator); end != std::string_view::npos; end = text.find(separator)) {
    parts.push_back(text.substr(0, end));
    text.remove_prefix(end + 1);
  }
  parts.push_back(text);
  return parts;
}

// 0: it is not a number.
template <class T>
T number_in_name(std::string_view text) {
  return leading_integer<T>(text).value_or(0);
}

// "20270102T052043.120Z"
std::string time_for_name(WallTime time) {
  const auto second = std::chrono::floor<std::chrono::seconds>(time);
  auto text = to_rfc3339(second);
  std::erase_if(text, [](char c) { return c == '-' || c == ':' || c == 'Z'; });
  return fmt::format("{}.{:03}Z", text, (time - second) / std::chrono::milliseconds(1));
}

std::optional<WallTime> time_in_name(std::string_view text) {
  if (text.size() != std::string_view("20270102T052043.120Z").size()) return std::nullopt;
  const auto time =
      parse_rfc3339(fmt::format("{}-{}-{}:{}:{}", text.substr(0, 4), text.substr(4, 2),
                                text.substr(6, 5), text.substr(11, 2), text.substr(13)));
  return time ? std::optional(*time) : std::nullopt;
}

}  // namespace

std::string_view name_of(ChainCause cause) {
  return kCauseNames.at(static_cast<std::size_t>(cause));
}

std::string to_string(const Chain& chain) {
  return fmt::format("{}.{}.{}.{}", chain.number, time_for_name(chain.began), to_hex(chain.cluster),
                     name_of(chain.cause));
}

std::optional<Chain> parse_chain(std::string_view text) {
  const auto parts = parts_of_name(text, '.');
  if (parts.size() != 5) return std::nullopt;
  const auto began = time_in_name(fmt::format("{}.{}", parts[1], parts[2]));
  const auto cluster = parse_hex(parts[3]);
  const auto cause =
      static_cast<std::size_t>(std::ranges::find(kCauseNames, parts[4]) - kCauseNames.begin());
  if (!began || !cluster || cause == kCauseNames.size()) return std::nullopt;
  const Chain chain{.number = number_in_name<std::uint32_t>(parts[0]),
                    .began = *began,
                    .cluster = ClusterId{*cluster},
                    .cause = static_cast<ChainCause>(cause)};
  return to_string(chain) == text ? std::optional(chain) : std::nullopt;
}

std::string to_string(const SegmentName& name) {
  return fmt::format("{}-r{}-r{}-{}-{}{}{}", to_string(name.chain), name.first, name.last,
                     time_for_name(name.until), name.mark, kSegmentEnding,
                     name.is_encrypted ? kEncryptedEnding : "");
}

std::optional<SegmentName> parse_segment_name(std::string_view file) {
  const auto parts = parts_of_name(file.substr(0, file.rfind(kSegmentEnding)), '-');
  if (parts.size() != 5 || parts[1].empty() || parts[2].empty()) return std::nullopt;
  const auto chain = parse_chain(parts[0]);
  const auto until = time_in_name(parts[3]);
  if (!chain || !until || !parse_hex(parts[4])) return std::nullopt;
  SegmentName name{.chain = *chain,
                   .first = number_in_name<std::int64_t>(parts[1].substr(1)),
                   .last = number_in_name<std::int64_t>(parts[2].substr(1)),
                   .until = *until,
                   .mark = std::string(parts[4]),
                   .is_encrypted = file.ends_with(kEncryptedEnding)};
  // The file is later opened and deleted by the name that these values give.
  if (name.first < 1 || name.last < name.first || name.last > kHighestRevision ||
      to_string(name) != file)
    return std::nullopt;
  return name;
}

}  // namespace etcdmon::backup

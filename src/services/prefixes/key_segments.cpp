#include "prefixes/key_segments.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <numeric>
#include <utility>

#include "base/key_prefix.hpp"

namespace etcdmon::prefixes {

namespace {

constexpr std::size_t kMaxVisibleSegments = 4;
// Identifiers and tokens are longer, or have more digits and capitals.
constexpr std::size_t kLongestWord = 32;
constexpr std::ptrdiff_t kMaxDigitsAndCapitals = 4;
// A prefix is replaced if this many longer ones have this share of it.
constexpr std::size_t kFewPrefixes = 3;
constexpr double kReplacingShare = 0.8;

// "datacoord-meta", "v2", "queryCoord-RG"
bool is_word(std::string_view text) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  const auto is_unusual = [&](char c) { return is_digit(c) || (c >= 'A' && c <= 'Z'); };
  const auto is_allowed = [&](char c) {
    return is_unusual(c) || (c >= 'a' && c <= 'z') || c == '-' || c == '_' || c == '.';
  };
  return !text.empty() && text.size() <= kLongestWord && !is_digit(text.front()) &&
         std::ranges::all_of(text, is_allowed) &&
         std::ranges::count_if(text, is_unusual) <= kMaxDigitsAndCapitals;
}

using PrefixTree = std::span<const MeasuredPrefix>;

// Each has a prefix first, and then all that are below it.
std::vector<PrefixTree> split_into_trees(std::span<const MeasuredPrefix> all) {
  std::vector<PrefixTree> trees;
  while (!all.empty()) {
    const auto end = std::ranges::find_if_not(all, [&all](const MeasuredPrefix& each) {
      return each.prefix.starts_with(all.front().prefix);
    });
    trees.emplace_back(all.begin(), end);
    all = all.subspan(trees.back().size());
  }
  return trees;
}

bool is_replaced(PrefixTree tree, std::size_t measure) {
  std::vector<double> below;
  for (const auto branch : split_into_trees(tree.subspan(1)))
    below.push_back(branch.front().amounts.at(measure));
  std::ranges::sort(below, std::greater{});
  below.resize(std::min(below.size(), kFewPrefixes));
  return !below.empty() && std::accumulate(below.begin(), below.end(), 0.0) >=
                               kReplacingShare * tree.front().amounts.at(measure);
}

}  // namespace

std::size_t end_of_segment(std::string_view key, std::size_t begin) {
  auto end = key.find_first_of("/:", begin);
  if (end != std::string_view::npos && !is_word(key.substr(begin, end - begin)))
    end = key.find('/', end);
  return end == std::string_view::npos ? end : end + 1;
}

std::vector<std::string_view> visible_prefixes(std::string_view key, std::size_t shared) {
  const auto first_slash = path_prefix(key, "", 1).size();
  const auto second_slash = path_prefix(key, "", 2).size();
  std::vector<std::string_view> prefixes;
  std::size_t begin = key.starts_with('/') ? 1 : 0;
  while (prefixes.size() < kMaxVisibleSegments) {
    const auto end = end_of_segment(key, begin);
    if (end == std::string_view::npos) break;
    const bool is_shared = end <= shared;
    const bool is_name = is_word(key.substr(begin, end - begin - 1));
    const bool is_visible =
        end <= second_slash ? is_shared || (is_name && end < key.size()) : is_shared && is_name;
    if (!is_visible && !(prefixes.empty() && end == first_slash)) break;
    prefixes.push_back(key.substr(0, end));
    begin = end;
  }
  return prefixes;
}

KeySet::KeySet(std::vector<std::string_view> keys) : keys_(std::move(keys)) {
  std::ranges::sort(keys_);
}

std::size_t KeySet::shared_length(std::string_view key) const {
  const auto common = [key](std::string_view other) {
    return static_cast<std::size_t>(std::ranges::mismatch(key, other).in1 - key.begin());
  };
  const auto [first, end] = std::equal_range(keys_.begin(), keys_.end(), key);
  return std::max(first == keys_.begin() ? 0 : common(*std::prev(first)),
                  end == keys_.end() ? 0 : common(*end));
}

std::vector<std::string_view> most_specific(std::span<const MeasuredPrefix> all) {
  std::vector<std::string_view> chosen;
  for (const auto tree : split_into_trees(all)) {
    const bool by_first = is_replaced(tree, 0);
    const bool by_second = is_replaced(tree, 1);
    if (!by_first || !by_second) chosen.push_back(tree.front().prefix);
    if (by_first || by_second)
      std::ranges::copy(most_specific(tree.subspan(1)), std::back_inserter(chosen));
  }
  return chosen;
}

}  // namespace etcdmon::prefixes

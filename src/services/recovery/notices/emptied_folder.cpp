#include "recovery/notices/emptied_folder.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace etcdmon::recovery {

namespace {

// Other folders may grow and shrink all day.
constexpr int kMaxReadsOfFolder = 50;

}  // namespace

std::string common_folder(std::string_view a, std::string_view b) {
  const std::string_view common(a.begin(), std::ranges::mismatch(a, b).in1);
  const auto slash = common.rfind('/');
  if (slash == std::string_view::npos || slash == 0) return {};
  return std::string(common.substr(0, slash + 1));
}

void KeyNames::add(std::string_view key) {
  hashes_.push_back(std::hash<std::string_view>{}(key));
}

void KeyNames::remove(KeyNames others) {
  std::ranges::sort(others.hashes_);
  std::erase_if(hashes_, [&others](std::size_t hash) {
    return std::ranges::binary_search(others.hashes_, hash);
  });
  hashes_.shrink_to_fit();
}

bool MissingKeys::is_due(std::int64_t keys) {
  if (reads_ >= kMaxReadsOfFolder) return false;
  const auto fewest = std::min(fewest_.value_or(keys), keys);
  const bool has_grown = keys > fewest && 2 * (keys - fewest) >= (names_ ? names_->size() : 0);
  // The keys may have returned while the monitor was not running.
  const bool is_due = has_grown || !fewest_;
  fewest_ = is_due ? keys : fewest;
  if (is_due) ++reads_;
  return is_due;
}

void MissingKeys::set_names_before(KeyNames names) {
  // An empty list cannot be that of the deleted keys.
  if (names.size() == 0) return give_up();
  names_ = std::move(names);
}

void MissingKeys::give_up() {
  reads_ = kMaxReadsOfFolder;
}

void MissingKeys::remove_existing(KeyNames names) {
  if (names_) names_->remove(std::move(names));
}

}  // namespace etcdmon::recovery

#include "archiver/inventory.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/printable_text.hpp"

namespace etcdmon::archiver {

namespace {

// Without a limit of retention, there may be tens of thousands.
constexpr std::size_t kMaxSavedNames = 100;

// Names are ordered by time.
std::set<std::string> newest_names(const std::set<std::string>& names) {
  const auto count = static_cast<std::ptrdiff_t>(std::min(names.size(), kMaxSavedNames));
  return {std::prev(names.end(), count), names.end()};
}

}  // namespace

Inventory Inventory::parse(std::string_view text) {
  try {
    const auto saved = nlohmann::json::parse(text);
    Inventory inventory;
    saved.at("location").get_to(inventory.last_.location);
    saved.at("host").get_to(inventory.last_.host);
    saved.at("names").get_to(inventory.last_.names);
    saved.at("missing").get_to(inventory.missing_);
    inventory.missing_since_ = WallTime(Duration(saved.at("missing_since").get<Duration::rep>()));
    return inventory;
  } catch (const nlohmann::json::exception&) {
    return {};
  }
}

std::string Inventory::to_text() const {
  const nlohmann::json saved{{"location", last_.location},
                             {"host", last_.host},
                             {"names", newest_names(last_.names)},
                             {"missing", newest_names(missing_)},
                             {"missing_since", missing_since_.time_since_epoch().count()}};
  return saved.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

// Retention runs with each backup. It leaves some of the earlier ones, or as many as there were.
bool Inventory::is_explained(const Listing& listing, std::size_t gone) const {
  if (listing.names.empty()) return false;
  const auto known = last_.names.size();
  const bool has_run = listing.follows_backup || *listing.names.rbegin() > *last_.names.rbegin();
  const auto limit = listing.keep_count == 0 ? known : std::min(known, listing.keep_count);
  return has_run && (gone < known || listing.names.size() >= limit);
}

void Inventory::add(Listing listing, WallTime now) {
  if (listing.location != last_.location || listing.host != last_.host) *this = {};
  const auto is_listed = [&listing](const std::string& name) {
    return listing.names.contains(name);
  };
  for (const auto& name : listing.deleted) last_.names.erase(name);
  std::set<std::string> gone;
  std::ranges::remove_copy_if(last_.names, std::inserter(gone, gone.end()), is_listed);
  if (std::ranges::any_of(missing_, is_listed)) {
    // The volume now hides the backups that were taken without it.
    missing_.clear();
  } else if (2 * gone.size() > last_.names.size() && !is_explained(listing, gone.size())) {
    missing_.merge(gone);
    missing_since_ = now;
  } else if (std::chrono::abs(now - missing_since_) >= kReportedFor) {
    missing_.clear();
  }
  last_ = std::move(listing);
}

std::optional<alert::Finding> Inventory::finding(const std::string& cluster) const {
  if (missing_.empty()) return std::nullopt;
  const bool is_one = missing_.size() == 1;
  const auto backups =
      fmt::format("{} backup{} of {}", missing_.size(), is_one ? "" : "s", cluster);
  alert::Finding finding{.value = static_cast<double>(missing_.size())};
  if (!last_.unread.empty()) {
    finding.summary =
        printable_line(fmt::format("{} can no longer be listed in {}.", backups, last_.location));
    finding.detail = printable_line(fmt::format("The newest was {}. The files may still exist: {}.",
                                                *missing_.rbegin(), last_.unread));
    return finding;
  }
  finding.summary = printable_line(
      fmt::format("{} {} vanished from {}.", backups, is_one ? "has" : "have", last_.location));
  finding.detail = printable_line(fmt::format(
      "The newest was {}. New backups are still written there{}.", *missing_.rbegin(),
      last_.host.empty() ? "" : ", which is another disk if a volume is no longer mounted"));
  return finding;
}

}  // namespace etcdmon::archiver

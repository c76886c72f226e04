#include "recovery/notices/deletion.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

#include <nlohmann/json.hpp>

#include "backup/mass_deletion.hpp"

namespace etcdmon::recovery {

namespace {

using nlohmann::json;

constexpr std::size_t kNamedPrefixes = 3;

// Deleting keys does not end their leases.
bool leases_explain(const Fall& fall) {
  const auto& before = fall.from.leases;
  if (!(before > 0) || !fall.to.leases) return false;
  return 100 * (*before - *fall.to.leases) / *before >= fall.percent(fall.keys()) / 2;
}

void continue_deletion(NoticedDeletion& first, const NoticedDeletion& rest) {
  first.until = rest.until;
  first.keys = std::min(first.keys + rest.keys, first.lasting_before());
  first.percent += (100 - first.percent) * rest.percent / 100;
  first.has_other_prefixes |= rest.has_other_prefixes || rest.prefixes.empty();
  for (const auto& prefix : rest.prefixes)
    first.has_other_prefixes |= std::ranges::count(first.prefixes, prefix) == 0;
}

std::int64_t to_millis(WallTime time) {
  return std::chrono::floor<std::chrono::milliseconds>(time.time_since_epoch()).count();
}

WallTime from_millis(const json& value) {
  return WallTime(std::chrono::milliseconds(value.get<std::int64_t>()));
}

}  // namespace

NoticedDeletion deletion_of(const Fall& fall, const std::optional<Losses>& losses) {
  NoticedDeletion deletion{.from = fall.from.at.wall,
                           .until = fall.to.at.wall,
                           .intact_revision = fall.from.revision,
                           .revision = std::max(fall.to.revision, fall.from.revision + 1),
                           .keys = fall.keys(),
                           .keys_before = fall.from.keys};
  if (losses) {
    auto prefixes = losses->prefixes;
    std::ranges::stable_sort(prefixes, std::greater{}, &Losses::Prefix::keys);
    // The comparison is later than the scrape, so it may have found more.
    deletion.keys = std::clamp<std::int64_t>(
        std::max(fall.keys(), losses->total) - losses->transient, 0, fall.keys());
    deletion.transient_before = std::min(std::max(losses->transient_before, losses->transient),
                                         deletion.keys_before - deletion.keys);
    std::int64_t named = 0;
    for (const auto& prefix : prefixes) {
      if (deletion.prefixes.size() == kNamedPrefixes) break;
      deletion.prefixes.push_back(prefix.name);
      named += prefix.keys;
    }
    deletion.has_other_prefixes =
        prefixes.size() > kNamedPrefixes || named < losses->total - losses->transient;
  } else if (leases_explain(fall)) {
    deletion.keys = 0;
  }
  auto known = fall;
  known.lasting = deletion.lasting_before();
  deletion.percent = known.percent(deletion.keys);
  return deletion;
}

bool DeletionLog::add(NoticedDeletion deletion) {
  const bool is_mass = deletion.is_mass();
  if (is_mass) {
    backup::Drain drain{deletion.until, deletion.lasting_before() - deletion.keys};
    if (!deletion.prefixes.empty()) drain.prefix = backup::queue_of(deletion.prefixes.front());
    if (!drains.empty() && drains.back().at == deletion.from) drains.pop_back();
    const bool is_expected = is_regular(drain, drains);
    drains.push_back(drain);
    if (drains.size() > kMaxDeletions) drains.erase(drains.begin());
    for (auto& known : deletions) {
      if (!known.is_mass() || known.until != deletion.from) continue;
      continue_deletion(known, deletion);
      return false;
    }
    if (is_expected) return false;
  } else if (std::ranges::any_of(deletions, [&](const NoticedDeletion& known) {
               return known.target == deletion.target && known.revision == deletion.revision;
             })) {
    return false;
  }
  deletions.push_back(std::move(deletion));
  if (std::cmp_greater(std::ranges::count(deletions, is_mass, &NoticedDeletion::is_mass),
                       kMaxDeletions))
    deletions.erase(std::ranges::find(deletions, is_mass, &NoticedDeletion::is_mass));
  return true;
}

std::string DeletionLog::to_json() const {
  json out = {{"deletions", json::array()}, {"attempts", json::array()}, {"drains", json::array()}};
  for (const auto& each : deletions) {
    out["deletions"].push_back({{"target", each.target},
                                {"from", to_millis(each.from)},
                                {"until", to_millis(each.until)},
                                {"intact_revision", each.intact_revision},
                                {"revision", each.revision},
                                {"compacted", each.is_compacted},
                                {"saved", each.was_saved},
                                {"keys", each.keys},
                                {"keys_before", each.keys_before},
                                {"transient_before", each.transient_before},
                                {"percent", each.percent},
                                {"prefixes", each.prefixes},
                                {"other_prefixes", each.has_other_prefixes},
                                {"over", each.is_over}});
  }
  for (const auto& each : attempts)
    out["attempts"].push_back({{"at", to_millis(each.at)}, {"mass", each.is_mass}});
  for (const auto& each : drains)
    out["drains"].push_back(
        {{"at", to_millis(each.at)}, {"keys_left", each.keys_left}, {"prefix", each.prefix}});
  return out.dump(-1, ' ', false, json::error_handler_t::replace);
}

Result<DeletionLog> DeletionLog::parse(std::string_view text) {
  try {
    const auto saved = json::parse(text);
    DeletionLog log;
    for (const auto& each : saved.at("deletions")) {
      log.deletions.push_back({.target = each.at("target"),
                               .from = from_millis(each.at("from")),
                               .until = from_millis(each.at("until")),
                               .intact_revision = each.at("intact_revision"),
                               .revision = each.at("revision"),
                               .is_compacted = each.at("compacted"),
                               .was_saved = each.at("saved"),
                               .keys = each.at("keys"),
                               .keys_before = each.at("keys_before"),
                               .transient_before = each.value("transient_before", std::int64_t{0}),
                               .percent = each.at("percent"),
                               .prefixes = each.at("prefixes").get<std::vector<std::string>>(),
                               .has_other_prefixes = each.at("other_prefixes"),
                               .is_over = each.at("over")});
    }
    for (const auto& each : saved.at("attempts"))
      log.attempts.push_back({.at = from_millis(each.at("at")), .is_mass = each.at("mass")});
    for (const auto& each : saved.at("drains"))
      log.drains.push_back({.at = from_millis(each.at("at")),
                            .keys_left = each.at("keys_left"),
                            .prefix = each.at("prefix")});
    return log;
  } catch (const json::exception& error) {
    return Error{ErrorCode::kDataLoss, error.what()};
  }
}

}  // namespace etcdmon::recovery

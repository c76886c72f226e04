#include "backup/retention.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <iterator>
#include <map>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "backup/ages.hpp"
#include "backup/data_loss.hpp"

namespace etcdmon::backup {

namespace {

using BackupSet = std::set<const BackupRecord*>;

// Adds the first backup of each of the newest `count` periods, a good one if there is any. Unlike
// the last one of a period, it is known at once. Only neighbours are compared, since the clock may
// have jumped.
void add_first_of_periods(const std::vector<const BackupRecord*>& newest_first, Duration length,
                          std::size_t count, BackupSet& chosen) {
  constexpr WallTime kMonday{std::chrono::days(4)};
  const auto period_of = [&](const BackupRecord* backup) {
    return (backup->taken_at - kMonday) / length;
  };
  for (auto next = newest_first.begin(); next != newest_first.end() && count > 0; --count) {
    const auto* first = *next;
    for (; next != newest_first.end() && period_of(*next) == period_of(first); ++next)
      if ((*next)->is_good() || !first->is_good()) first = *next;
    chosen.insert(first);
  }
}

BackupSet reserved_backups(const std::vector<BackupRecord>& backups, const std::vector<Age>& ages,
                           const Retention& retention) {
  std::vector<const BackupRecord*> candidates;
  for (std::size_t i = 0; i < backups.size(); ++i) {
    // The week between two weekly backups is no outage, and must not extend `keep_for`.
    const bool too_old = retention.keep_for > Duration(0) && ages[i].elapsed > retention.keep_for;
    if (!too_old && !backups[i].is_bad()) candidates.push_back(&backups[i]);
  }
  BackupSet chosen;
  add_first_of_periods(candidates, std::chrono::days(1), retention.keep_daily, chosen);
  add_first_of_periods(candidates, std::chrono::weeks(1), retention.keep_weekly, chosen);
  if (retention.keep_daily == 0) return chosen;
  const auto limit = (retention.keep_count + retention.keep_daily + retention.keep_weekly) / 2;
  for (const auto& name : retention.bases) {
    const auto base = std::ranges::find(candidates, name, &BackupRecord::name);
    if (base != candidates.end() && chosen.size() < limit) chosen.insert(*base);
  }
  return chosen;
}

// Each has other deleted values, so a newer one does not replace it. Those with which the change
// log begins are counted separately.
std::vector<BackupRecord> expired_after_deletions(const std::vector<BackupRecord>& backups,
                                                  const std::vector<Age>& ages,
                                                  const Retention& retention) {
  std::vector<BackupRecord> expired;
  std::map<std::tuple<Reason, bool, bool>, std::size_t> counts;
  for (std::size_t i = 0; i < backups.size(); ++i) {
    const auto& backup = backups[i];
    if (!backup.follows_deletion()) continue;
    const bool is_base =
        retention.keep_daily > 0 && std::ranges::count(retention.bases, backup.name) > 0;
    const auto count = ++counts[{backup.reason, backup.is_bad(), is_base}];
    const bool too_many = count > (backup.is_bad() ? 1 : retention.keep_deletions);
    const bool too_old =
        retention.keep_for > Duration(0) && ages[i].without_outage > retention.keep_for;
    if (too_many || too_old) expired.push_back(backup);
  }
  return expired;
}

// The last backup before each loss of data, and the last good one until then.
std::set<std::string> exempt_after_losses(const std::vector<BackupRecord>& newest_first) {
  const auto losses = find_losses(newest_first);
  std::set<std::string> names;
  bool lacks_good = false;
  for (const auto& backup : newest_first) {
    const bool is_before_loss =
        !backup.loss_after.empty() ||
        std::ranges::find(losses, backup.name, &DataLoss::backup) != losses.end();
    if (!is_before_loss && !(lacks_good && backup.is_good())) continue;
    lacks_good = !backup.is_good();
    names.insert(backup.name);
  }
  return names;
}

// All extra backups but the newest backup, the newest good one, and those before a loss of data.
std::vector<BackupRecord> dispensable_backups(std::vector<BackupRecord> backups) {
  std::ranges::stable_sort(backups, std::greater{}, &BackupRecord::order_time);
  std::erase_if(backups, std::mem_fn(&BackupRecord::follows_deletion));
  auto needed = exempt_after_losses(backups);
  for (const auto newest :
       {backups.begin(), std::ranges::find(backups, false, &BackupRecord::is_bad),
        std::ranges::find(backups, true, &BackupRecord::is_good)})
    if (newest != backups.end()) needed.insert(newest->name);
  std::erase_if(backups, [&needed](const BackupRecord& backup) {
    return !backup.is_extra() || needed.contains(backup.name);
  });
  return backups;
}

// If there are too many, those with which the change log begins stay longest.
std::vector<BackupRecord> expired_extras(const std::vector<BackupRecord>& backups,
                                         const std::vector<Age>& ages, const Retention& retention) {
  const auto dispensable = dispensable_backups(backups);
  std::vector<BackupRecord> expired;
  std::vector<BackupRecord> wanted;
  std::size_t kept = 0;
  for (std::size_t i = 0; i < backups.size(); ++i) {
    const auto& backup = backups[i];
    if (!backup.is_extra()) continue;
    if (std::ranges::count(dispensable, backup.name, &BackupRecord::name) == 0) {
      ++kept;
      continue;
    }
    const bool is_unused =
        retention.in_change_log && !retention.in_change_log->contains(backup.name);
    const bool too_old =
        retention.keep_for > Duration(0) && ages[i].without_outage > retention.keep_for;
    (is_unused || too_old || backup.is_bad() ? expired : wanted).push_back(backup);
  }
  std::ranges::stable_partition(wanted, [&retention](const BackupRecord& backup) {
    return std::ranges::count(retention.bases, backup.name) > 0;
  });
  for (auto& backup : wanted)
    if (retention.keep_extra > 0 && ++kept > retention.keep_extra)
      expired.push_back(std::move(backup));
  return expired;
}

}  // namespace

std::optional<BackupRecord> last_verified_backup(std::vector<BackupRecord> backups) {
  std::ranges::stable_sort(backups, std::greater{}, &BackupRecord::order_time);
  const auto candidates = restore_candidates(std::move(backups));
  auto best = std::ranges::find(candidates, true, &BackupRecord::is_good);
  if (best == candidates.end()) best = std::ranges::find(candidates, false, &BackupRecord::is_bad);
  return best == candidates.end() ? std::nullopt : std::optional(*best);
}

std::vector<BackupRecord> replaceable_backups(std::vector<BackupRecord> backups) {
  std::ranges::stable_sort(backups, std::greater{}, &BackupRecord::order_time);
  auto regular = backups;
  std::erase_if(regular, std::mem_fn(&BackupRecord::follows_deletion));
  auto needed = exempt_after_losses(regular);
  if (const auto verified = last_verified_backup(backups)) needed.insert(verified->name);
  std::set<std::string> extras;
  for (const auto& extra : dispensable_backups(backups)) extras.insert(extra.name);
  std::erase_if(backups, [&needed](const auto& backup) { return needed.contains(backup.name); });
  std::ranges::reverse(backups);
  std::ranges::stable_sort(backups, {}, [&extras](const BackupRecord& backup) {
    return std::pair(!backup.is_bad(), !extras.contains(backup.name));
  });
  return backups;
}

std::vector<BackupRecord> expired_backups(std::vector<BackupRecord> backups,
                                          const Retention& retention, WallTime now,
                                          const Uptime& uptime) {
  std::ranges::stable_sort(backups, std::greater{}, &BackupRecord::order_time);
  const auto all_ages = ages_of(backups, now, uptime);
  auto expired = expired_after_deletions(backups, all_ages, retention);
  std::ranges::move(expired_extras(backups, all_ages, retention), std::back_inserter(expired));
  std::erase_if(backups, std::mem_fn(&BackupRecord::follows_deletion));
  const auto exempt = exempt_after_losses(backups);
  std::erase_if(backups, std::mem_fn(&BackupRecord::is_extra));
  const auto ages = ages_of(backups, now, uptime);
  auto reserved = reserved_backups(backups, ages, retention);
  std::size_t kept = 0;
  std::size_t bad = 0;
  bool good_kept = false;
  for (std::size_t i = 0; i < backups.size(); ++i) {
    const auto& backup = backups[i];
    const bool is_reserved = reserved.erase(&backup) > 0;
    if (exempt.contains(backup.name)) continue;
    if (backup.is_bad()) {
      ++bad;
      // Without a limit, a test that always fails would fill the disk.
      const bool too_many_bad = retention.keep_count > 0 && bad > retention.keep_count;
      if (good_kept || too_many_bad) expired.push_back(backup);
      continue;
    }
    const bool is_last = kept == 0 || (backup.is_good() && !good_kept);
    const bool too_many =
        retention.keep_count > 0 && kept + reserved.size() >= retention.keep_count;
    const bool too_old =
        retention.keep_for > Duration(0) && ages[i].without_outage > retention.keep_for;
    if (!is_last && !is_reserved && (too_many || too_old)) {
      expired.push_back(backup);
      continue;
    }
    ++kept;
    good_kept = good_kept || backup.is_good();
  }
  return expired;
}

std::string clock_notice(const std::vector<BackupRecord>& backups, WallTime now) {
  const auto future = std::ranges::find_if(
      backups, [now](const auto& backup) { return is_from_future(backup.taken_at, now); });
  if (future == backups.end()) return {};
  return fmt::format(
      "{} was made at {}, which is in the future: either a clock was wrong then, or this machine's "
      "clock is wrong now",
      future->name, to_rfc3339(future->taken_at));
}

}  // namespace etcdmon::backup

#include "archiver/archive_findings.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "base/units.hpp"

namespace etcdmon::archiver {

std::vector<alert::Finding> find_low_disk(const backup::BackupsPage& page,
                                          std::optional<std::uint64_t> database_bytes,
                                          const backup::BackupSettings& settings) {
  if (!page.volume) return {};
  const auto& backups = page.backups;
  auto volume = *page.volume;
  volume.database_bytes = database_bytes.value_or(backups.empty() ? 0 : backups.front().bytes);
  // Deleting files in a bucket does not free any space on this disk.
  const bool is_local = settings.s3.bucket.empty();
  const auto budget = is_local ? budget_of(volume, backups, page.changes.bytes, settings)
                               : budget_of(volume, {}, 0, settings);
  const auto next_bytes = backups.empty() ? volume.database_bytes : backups.front().file_bytes();
  const bool may_grow = !is_local || volume.disk.available >= budget.reserve + next_bytes;
  const auto for_kubelet =
      is_local ? kubelet_reserve(volume.disk, settings.min_free_space.value) : 0;
  const bool nears_eviction = volume.disk.available < for_kubelet;
  if (budget.fits_backup && may_grow && !nears_eviction) return {};
  const auto figures =
      fmt::format("{} has only {} of {} free", volume.directory, human_bytes(volume.disk.available),
                  human_bytes(volume.disk.capacity));
  alert::Finding finding;
  if (budget.fits_backup && nears_eviction && (may_grow || budget.reserve == for_kubelet)) {
    finding.summary =
        fmt::format("The backups of {} are on a kubelet's disk that is low on space: {}.",
                    page.cluster, figures);
    finding.detail = fmt::format(
        "By default, the kubelet evicts pods below 15 % free. Below {} free, the backups stop "
        "growing once they take more than {}. Stored backups: {}.",
        human_bytes(for_kubelet), human_bytes(backup::allowance_beside_kubelet(volume.disk)),
        backups.size());
  } else if (budget.fits_backup) {
    finding.summary =
        fmt::format("The backups of {} are limited by disk space: {}.", page.cluster, figures);
    finding.detail = fmt::format(
        "Below {} free, new backups and changes replace old backups. Stored backups: {}. The "
        "monitor never uses the last {}.",
        human_bytes(budget.reserve), backups.size(), human_bytes(budget.floor));
  } else {
    finding.summary =
        fmt::format("There is no disk space for another backup of {}: {}.", page.cluster, figures);
    finding.detail = fmt::format(
        "A backup needs {}, and {} must stay free so that etcd on the same disk keeps working. "
        "Stored backups: {}.",
        human_bytes(space_to_take(volume, settings)), human_bytes(budget.floor), backups.size());
  }
  if (volume.keeps_deleted) finding.detail += fmt::format(" {}.", backup::kNothingFreed);
  finding.summary = printable_line(finding.summary);
  return {finding};
}

std::vector<alert::Finding> find_unverified(const backup::BackupsPage& page,
                                            const backup::VerifySettings& settings) {
  using State = backup::Verification::State;
  const auto was_tried = [](const backup::BackupRecord& each) {
    return each.verification.state != State::kPending && !each.is_doubtful();
  };
  const auto newest = std::ranges::find_if(page.backups, was_tried);
  if (!settings.enabled || newest == page.backups.end()) return {};
  const auto& why = newest->verification.why;
  if (newest->verification.state != State::kNotVerified || newest->verification.has_failed() ||
      why == backup::kVerificationIsOff)
    return {};
  const bool lacks_programs = why.starts_with(backup::kNeedsEtcd);
  alert::Finding finding;
  finding.summary = printable_line(
      fmt::format("The backups of {} cannot be verified: {}.", page.cluster,
                  lacks_programs ? fmt::format("etcd {} is not installed on the monitor's machine",
                                               why.substr(backup::kNeedsEtcd.size()))
                                 : why));
  const auto good = std::ranges::find_if(page.backups, &backup::BackupRecord::is_good);
  finding.detail = good == page.backups.end()
                       ? fmt::format("No {} backup has passed a test restore.",
                                     page.unread.empty() ? "stored" : "readable")
                       : fmt::format("The last backup that passed a test restore is from {}.",
                                     to_rfc3339(good->taken_at));
  return {finding};
}

std::vector<alert::Finding> find_failures(const std::string& cluster,
                                          const backup::Failures& failures, bool lacks_base) {
  if (failures.count <= 0) return {};
  alert::Finding finding;
  finding.summary = printable_line(
      failures.count == 1 ? fmt::format("The last backup of {} failed: {}.", cluster, failures.why)
                          : fmt::format("The last {} backups of {} failed: {}.", failures.count,
                                        cluster, failures.why));
  if (lacks_base) finding.summary += " Until one succeeds, new changes cannot be restored.";
  finding.value = failures.count;
  finding.stays_pending = failures.count == 1;
  return {finding};
}

std::vector<alert::Finding> find_short_log(const backup::BackupsPage& page) {
  const auto& log = page.changes;
  const auto shortfall = shortfall_of(log);
  if (!shortfall) return {};
  alert::Finding finding;
  finding.severity = model::Severity::kInfo;
  finding.summary = fmt::format("The change log of {} has room for about {} instead of {}.",
                                printable_line(page.cluster), human_duration(shortfall->lasts),
                                human_duration(log.keep_for));
  finding.detail = describe_remedy(log, *shortfall);
  return {finding};
}

std::vector<alert::Finding> find_other_cluster(const backup::BackupsPage& page, WallTime now) {
  for (const auto& other : page.changes.other_clusters) {
    if (now - other.until > std::chrono::hours(24)) continue;
    alert::Finding finding;
    finding.summary = printable_line(fmt::format("Two clusters named {} store their backups in {}.",
                                                 page.cluster, page.location));
    finding.detail = fmt::format("One of them, with the ID {}, last wrote there at {}.", other.id,
                                 to_rfc3339(other.until));
    return {finding};
  }
  return {};
}

}  // namespace etcdmon::archiver

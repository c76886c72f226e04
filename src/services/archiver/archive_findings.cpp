#include "archiver/archive_findings.hpp"

#include <chrono>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "base/units.hpp"

namespace etcdmon::archiver {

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

// Versions, certificates and backups that need work.
#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/units.hpp"
#include "insight/report/parts.hpp"
#include "model/etcd_release.hpp"
#include "model/texts.hpp"

namespace etcdmon::insight {

namespace {

constexpr std::chrono::days kCertificateSoon{60};
constexpr std::chrono::hours kBackupOld{36};

void add_versions(const model::ClusterView& view, std::vector<PendingWork>& work) {
  std::map<std::string, std::vector<std::string>> members;
  for (const auto& member : view.observation.members) {
    if (member.status && !member.entry.id.none())
      members[member.status->version].push_back(member.entry.name);
  }
  const auto traits = model::traits_of(view.observation);
  for (auto& [version, names] : members) {
    std::ranges::sort(names);
    const auto release = model::parse_release(version);
    if (!release) continue;
    if (model::faults_of(*release, traits).empty()) continue;
    work.push_back({.cluster = view.cluster,
                    .subject = fmt::format("etcd {} on {}", version, model::join_names(names)),
                    .text = model::describe_faults(*release, traits),
                    .source = "etcd's changelog, as of this release of the monitor"});
  }
  if (members.size() > 1) {
    work.push_back({.cluster = view.cluster,
                    .subject = "mixed versions",
                    .text = "The members run different versions. Finish the upgrade.",
                    .source = "etcd's Status"});
  }
}

void add_certificates(const model::ClusterView& view, WallTime now,
                      std::vector<PendingWork>& work) {
  // Members may share one.
  std::set<std::tuple<std::string, std::string, WallTime>> known;
  for (const auto& member : view.observation.members) {
    for (const auto& certificate : member.certificates) {
      if (certificate.not_after - now > kCertificateSoon) continue;
      if (!known.emplace(certificate.where, certificate.subject, certificate.not_after).second)
        continue;
      const auto left = certificate.not_after - now;
      work.push_back({.cluster = view.cluster,
                      .subject = certificate.where == model::CertificateFacts::kAuthority
                                     ? "CA certificate " + certificate.subject
                                     : fmt::format("certificate of {} ({})", member.entry.name,
                                                   certificate.where),
                      .text = left > Duration(0)
                                  ? fmt::format("Renew it: it expires in {}.", human_duration(left))
                                  : "Renew it: it has expired.",
                      .due = certificate.not_after,
                      .source = "TLS handshake with the member"});
    }
  }
}

void add_backup(const model::ClusterView& view, WallTime now, std::vector<PendingWork>& work) {
  const auto& backup = view.backup;
  std::string text;
  if (!backup.last) {
    text = "No backup is known. Configure the monitor to make backups, or report yours to its API.";
  } else if (now - *backup.last > kBackupOld) {
    text = fmt::format("The newest backup is {} old. Find out why there is no newer one.",
                       human_duration(now - *backup.last));
  }
  if (text.empty()) return;
  work.push_back({.cluster = view.cluster,
                  .subject = "backup",
                  .text = std::move(text),
                  .source = backup.source.empty() ? "the monitor's settings" : backup.source});
}

}  // namespace

std::vector<PendingWork> report_work(const ReportFacts& facts) {
  std::vector<PendingWork> work;
  for (const auto& cluster : facts.clusters) {
    if (!cluster.view) continue;
    add_certificates(*cluster.view, facts.now, work);
    add_versions(*cluster.view, work);
    add_backup(*cluster.view, facts.now, work);
  }
  std::ranges::stable_sort(
      work, {}, [](const PendingWork& item) { return item.due.value_or(WallTime::max()); });
  return work;
}

}  // namespace etcdmon::insight

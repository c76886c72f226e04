#include "backup/restore/proposal.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "backup/restore_needs.hpp"
#include "base/printable_text.hpp"

namespace etcdmon::backup {

namespace {

RestoreCandidate candidate_of(const BackupRecord& record, bool is_chosen) {
  return {.name = record.name,
          .is_chosen = is_chosen,
          .time = record.taken_at == WallTime() ? std::nullopt : std::optional(record.taken_at),
          .revision = record.revision,
          .keys = record.keys,
          .state = to_string(record.verification)};
}

bool shares_a_host(const RestorePlan& plan) {
  return std::ranges::any_of(plan.steps, [](const PlanStep& step) {
    std::set<std::string_view> hosts;
    return std::ranges::any_of(step.commands, [&hosts](const PlanCommands& commands) {
      return !commands.member.empty() && !commands.host.empty() &&
             !hosts.insert(commands.host).second;
    });
  });
}

std::vector<std::string> notes_about(const DatabaseFile& contents) {
  std::vector<std::string> notes;
  if (!contents.has_checksum) notes.emplace_back(kAboutMemberDatabase);
  if (contents.record.has_encrypted_values) notes.emplace_back(kNeedsEncryptionKey);
  if (contents.has_nospace_alarm) {
    notes.emplace_back(
        "The database was full (NOSPACE alarm). The check after the restore disarms the alarm. If "
        "the data still exceeds the quota, the cluster stays read-only until you compact and "
        "defragment it, or raise --quota-backend-bytes.");
  }
  if (contents.has_corrupt_alarm) {
    notes.emplace_back(
        "The members had different data (CORRUPT alarm). Make sure that this data comes from a "
        "good member: it will be copied to all members, and the check after the restore disarms "
        "the alarm.");
  }
  return notes;
}

bool uses_members_of_backup(const RestoreSource& source, const CurrentMembers& current) {
  return current.members.empty() && !source.backups.empty();
}

// Where the members come from, if no member answered.
std::string_view note_about_members(const RestoreSource& source, const CurrentMembers& current) {
  if (!current.wanted.empty()) return {};
  if (uses_members_of_backup(source, current)) {
    return "Neither the members nor the monitor responded, so these are the members at the time of "
           "the newest backup. Use --initial-cluster to specify different ones.";
  }
  if (current.members.empty() || current.has_answer) return {};
  return "No member responded, so these are the members that the monitor last saw.";
}

std::string note_about_lost_hosts(const RestoreSource& source, const CurrentMembers& current) {
  if (!source.is_survivor || !current.survivor || !current.wanted.empty()) return {};
  const auto& name = current.survivor->name;
  const auto member = std::ranges::find(current.members, name, &model::MemberEntry::name);
  if (member == current.members.end() || current.members.size() == 1) return {};
  std::vector<std::string> urls;
  for (const auto& url : member->peer_urls) urls.push_back(fmt::format("{}={}", name, url));
  return printable_line(fmt::format(
      "This plan needs the hosts of all members. If the others are gone, restore only {}: run "
      "restore-plan again with --initial-cluster={} and a new --scripts directory.",
      name, shell_word(fmt::format("{}", fmt::join(urls, ",")))));
}

}  // namespace

std::vector<RestoreCandidate> list_candidates(const RestoreSource& source,
                                              const CurrentMembers& current) {
  constexpr std::size_t kNewestBackups = 3;
  const auto& chosen = source.contents.record;
  std::vector<RestoreCandidate> all;
  if (const auto& survivor = current.survivor) {
    auto& member =
        all.emplace_back(source.is_survivor ? candidate_of(chosen, true) : RestoreCandidate());
    member.name = survivor->name;
    member.is_member = true;
    member.state = "surviving member";
    if (!member.revision && survivor->source) member.revision = survivor->source->revision;
  }
  if (!source.is_survivor && (source.backups.empty() || !source.extraction.empty()))
    all.push_back(candidate_of(chosen, true));
  for (std::size_t i = 0; i < source.backups.size(); ++i) {
    const bool is_chosen =
        !source.is_survivor && source.extraction.empty() && source.backups[i].name == chosen.name;
    if (i < kNewestBackups || is_chosen) all.push_back(candidate_of(source.backups[i], is_chosen));
  }
  return all;
}

std::string describe_loss(const std::string& cluster, const RestoreSource& source,
                          const CurrentMembers& current, const std::string& taken_at) {
  const auto& record = source.contents.record;
  if (source.is_survivor) {
    return fmt::format(
        "Restore {} from the surviving member {}. Only changes after revision {}, which did not "
        "reach that member, will be lost.",
        cluster, record.member, record.revision);
  }
  if (!source.extraction.empty()) {
    return fmt::format("Restore {} to {}. All changes after that will be lost{}.", cluster,
                       source.extraction,
                       current.revision > record.revision
                           ? fmt::format(": the cluster had reached revision {}", current.revision)
                           : "");
  }
  auto text = fmt::format(
      "Restore {} from {} ({}). All changes after {} will be lost", cluster, record.name,
      to_string(record.verification),
      record.taken_at == WallTime() ? fmt::format("revision {}", record.revision) : taken_at);
  if (current.revision > record.revision)
    text += fmt::format(": the backup has revision {}, and the cluster had reached {}",
                        record.revision, current.revision);
  else if (record.taken_at != WallTime())
    text += fmt::format(": the backup has revision {}", record.revision);
  return text + ".";
}

std::string describe_copy(std::string_view purpose, const std::string& cluster,
                          const RestoreSource& source, const std::string& taken_at) {
  const auto& record = source.contents.record;
  if (!source.extraction.empty())
    return fmt::format("{} {} to {}.", purpose, cluster, source.extraction);
  return fmt::format(
      "{} {} from {} ({}), which lacks all changes after {}.", purpose, cluster, record.name,
      to_string(record.verification),
      record.taken_at == WallTime() ? fmt::format("revision {}", record.revision) : taken_at);
}

RestorePlanOptions complete_options(RestorePlanOptions options, const RestoreSource& source,
                                    const CurrentMembers& current) {
  options.snapshot = source.file;
  options.download = source.download;
  options.is_copy = source.is_copy;
  options.has_checksum = source.contents.has_checksum;
  options.last_revision = current.revision;
  for (const auto& each : source.backups)
    options.last_revision = std::max(options.last_revision, each.revision);
  options.old_members =
      uses_members_of_backup(source, current) ? source.backups.front().members : current.members;
  options.members = current.wanted.empty() ? options.old_members : current.wanted;
  // Some procedures restore only the first member, and the host of the survivor is known to exist.
  if (current.survivor && current.wanted.empty()) {
    std::ranges::stable_partition(options.members, [&current](const model::MemberEntry& member) {
      return member.name == current.survivor->name;
    });
  }
  options.etcd_version = current.etcd_version;
  if (options.rehearsal) {
    options.rehearsal->add_members(source.contents.record.members);
    for (const auto& each : source.backups) options.rehearsal->add_members(each.members);
  }
  return options;
}

std::vector<std::string> restore_notes(const RestoreSource& source, const CurrentMembers& current,
                                       const RestorePlan& plan) {
  auto notes = source.notes;
  for (auto& note : notes_about(source.contents)) notes.push_back(std::move(note));
  if (const auto note = note_about_members(source, current); !note.empty())
    notes.emplace_back(note);
  if (auto note = note_about_lost_hosts(source, current); !note.empty())
    notes.push_back(std::move(note));
  if (shares_a_host(plan))
    notes.emplace_back(
        "Several members share a host, but this plan assumes one member per host. For each member, "
        "set ETCD_SERVICE and replace /var/lib/etcd-restores in the commands with a directory of "
        "its own.");
  notes.insert(notes.end(), plan.notes.begin(), plan.notes.end());
  return notes;
}

}  // namespace etcdmon::backup

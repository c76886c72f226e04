#include "recovery/notices/deletion.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include <nlohmann/json.hpp>

#include "backup/mass_deletion.hpp"
#include "base/stored_codecs.hpp"
#include "recovery/notices/emptied_folder.hpp"

namespace etcdmon::recovery {

namespace {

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
  first.restored_at.reset();
  if (!rest.folder.starts_with(first.folder))
    first.folder = common_folder(first.folder, rest.folder);
}

struct DeletionLogFormat {
  using Json = nlohmann::json;

  static void fields(NoticedDeletion& deletion, auto& field) {
    field("target", deletion.target);
    field("from", deletion.from, stored::kUnixMillis);
    field("until", deletion.until, stored::kUnixMillis);
    field("intact_revision", deletion.intact_revision);
    field("revision", deletion.revision);
    field("compacted", deletion.is_compacted);
    field("saved", deletion.was_saved);
    field("keys", deletion.keys);
    field("keys_before", deletion.keys_before);
    field.optional("transient_before", deletion.transient_before);
    field("percent", deletion.percent);
    field("prefixes", deletion.prefixes);
    field("other_prefixes", deletion.has_other_prefixes);
    field("over", deletion.is_over);
    field.sparse("cluster_id", deletion.cluster_id);
    field.sparse("folder", deletion.folder);
    field.sparse("restored_at", deletion.restored_at, stored::kUnixMillis);
  }

  static void fields(DeletionLog::Attempt& attempt, auto& field) {
    field("at", attempt.at, stored::kUnixMillis);
    field("mass", attempt.is_mass);
  }

  static void fields(backup::Drain& drain, auto& field) {
    field("at", drain.at, stored::kUnixMillis);
    field("keys_left", drain.keys_left);
    field("prefix", drain.prefix);
  }

  static void fields(DeletionLog& log, auto& field) {
    field("deletions", log.deletions);
    field("attempts", log.attempts);
    field("drains", log.drains);
  }
};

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
    deletion.folder = losses->folder;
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
  return stored::to_text<DeletionLogFormat>(*this);
}

Result<DeletionLog> DeletionLog::parse(std::string_view text) {
  return stored::parse<DeletionLogFormat, DeletionLog>(text, {ErrorCode::kDataLoss, ""});
}

}  // namespace etcdmon::recovery

#include "ctl/undelete/deletion_search.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "ctl/commands/object_names.hpp"
#include "ctl/undelete/history_snapshots.hpp"
#include "os/signals.hpp"
#include "recovery/history/monitor_records.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

// Each backup may have to be downloaded and unpacked.
constexpr std::size_t kMaxSearchedBackups = 32;
constexpr std::uint64_t kMaxSearchedBytes = 8'000'000'000;
constexpr std::ptrdiff_t kNearestBackups = 2;

// Orders the backups by how likely they have `revision`, or any deletion for 0. Returns how many of
// them are worth reading even if the first one has a match.
std::size_t order_backups(std::vector<recovery::ListedBackup>& backups, std::int64_t revision) {
  if (revision == 0) {
    const auto others =
        std::ranges::stable_partition(backups, &recovery::ListedBackup::follows_deletion);
    return backups.size() - others.size() + kNearestBackups;
  }
  std::ranges::sort(backups, {}, &recovery::ListedBackup::revision);
  auto later = std::ranges::lower_bound(backups, revision, {}, &recovery::ListedBackup::revision);
  // Later backups have no more of that revision than the first one, only the end of a slow
  // deletion.
  const auto after = std::min(kNearestBackups, backups.end() - later);
  backups.erase(later + after, backups.end());
  std::ranges::reverse(backups);
  std::reverse(backups.begin(), backups.begin() + after);
  if (after == kNearestBackups && backups.size() > 2) std::swap(backups[1], backups[2]);
  return static_cast<std::size_t>(after) + 1;
}

class DeletionSearcher {
 public:
  DeletionSearcher(CommandContext& context, std::string command, const Request& request)
      : context_(context), command_(std::move(command)), request_(request) {}

  Task<Parsed<DeletionSearch>> run() {
    if (request_.file) {
      found_ = {.history = recovery::KeyHistory::of(request_.file), .title = request_.file->name};
      wrong_ = co_await find_target();
    } else {
      const auto done = co_await search_cluster();
      if (!done && done.error().code == ErrorCode::kCancelled && context_.signal() == 0)
        context_.set_signal(os::kSigInt);
      if (!done) wrong_ = failed(done.error());
    }
    if (wrong_) co_return tl::unexpected(*std::move(wrong_));
    co_return std::move(found_);
  }

 private:
  std::int64_t revision_in(std::string_view flag) const {
    return request_.flags.is_set(flag) ? request_.flags.number(flag) : 0;
  }

  // Names of objects are looked up in the files, since the cluster may have none of that resource.
  Task<std::optional<Exit>> find_target() {
    using Match = recovery::UndeleteTarget::Match;
    auto request = request_;
    const auto& history = found_.history;
    found_.deleted = {};
    std::optional<Exit> wrong;
    for (auto part = history.parts.rbegin(); part != history.parts.rend(); ++part) {
      request.file = part->file;
      wrong = co_await replace_object_names(context_, command_, request);
      if (!wrong) break;
    }
    if (wrong) co_return wrong;
    if (request.arguments.size() > 1) co_return bad_arguments(command_ + " takes one object");
    request.arguments.resize(1);
    auto match = has_object_names(request.flags) ? Match::kKey : Match::kAny;
    if (request.flags.on("prefix") || request.arguments[0].empty()) match = Match::kPrefix;
    auto target = recovery::UndeleteTarget::find(history, request.arguments[0], match);
    if (!target) co_return failed(target.error());
    found_.target = *std::move(target);
    if (revision_in("rev") != 0) co_return std::nullopt;
    auto deleted = recovery::DeletedKeys::find(history, found_.target, times_);
    if (!deleted) co_return failed(deleted.error());
    found_.deleted = *std::move(deleted);
    co_return std::nullopt;
  }

  bool has_match() const {
    if (wrong_) return wrong_->code == ExitCode::kBadArguments;
    if (const auto revision = revision_in("rev"); revision != 0)
      return revision >= found_.history.part_at(revision).file->log.compact_revision();
    if (found_.deleted.obstacle) return false;
    if (const auto revision = revision_in("deletion"); revision != 0)
      return !found_.deleted.at(revision).empty();
    return !found_.deleted.choices(found_.target.parent).empty();
  }

  bool needs_backups() const {
    if (found_.history.newest().compact_revision() == 0) return false;
    if (!has_match()) return true;
    if (wrong_ || revision_in("rev") != 0) return false;
    if (const auto revision = revision_in("deletion"); revision != 0) {
      // It may have begun before the compaction.
      const auto& deletion = *found_.deleted.at(revision).front();
      return !deletion.cascade && deletion.first - recovery::Deletion::kMaxDistance <=
                                      found_.history.newest().compact_revision();
    }
    // A newer backup may have a later deletion than the saved snapshots.
    const auto& newest = *found_.deleted.choices(found_.target.parent).back();
    if (command_ != "undelete" || newest.last <= found_.history.end_of_gaps()) return true;
    return !request_.flags.on("yes") &&
           found_.target.match != recovery::UndeleteTarget::Match::kKey &&
           !newest.is_of(found_.target.parent);
  }

  // Only an interruption is an error, since the other files may be enough.
  Result<void> warn_about_backup(const Error& error) {
    if (error.code == ErrorCode::kCancelled) return error;
    found_.is_complete = false;
    Terminal::note("Warning: not all backups were searched: " + error.message);
    return {};
  }

  Result<void> add_backup(const std::string& name) {
    const auto file = recovery::open_database(name);
    if (!file) return warn_about_backup(file.error());
    if (found_.history.insert({.file = *file, .path = name, .is_backup = true})) return {};
    Terminal::note(
        fmt::format("Warning: the backup {} is not used: it is from before a restore, or from "
                    "another cluster with the same ID. --file reads it.",
                    name));
    return {};
  }

  Task<Result<void>> search_backups(std::uint64_t cluster_id) {
    auto backups = recovery::monitor_records().backups(cluster_id);
    if (!backups) co_return warn_about_backup(backups.error());
    std::erase_if(*backups, [this](const recovery::ListedBackup& each) {
      return each.revision > found_.history.newest().revision();
    });
    const auto revision = std::max(revision_in("rev"), revision_in("deletion"));
    const auto likely = order_backups(*backups, revision);
    std::size_t next = 0;
    std::uint64_t bytes = 0;
    for (auto count = likely; next == 0 || !has_match(); count *= 2) {
      const auto end = std::min({count, backups->size(), kMaxSearchedBackups});
      if (next == end || bytes >= kMaxSearchedBytes) break;
      for (; next < end && bytes < kMaxSearchedBytes; ++next) {
        bytes += (*backups)[next].bytes;
        if (auto added = add_backup((*backups)[next].name); !added) co_return added;
      }
      wrong_ = co_await find_target();
    }
    if (next < backups->size() && (revision == 0 || !has_match())) {
      Terminal::note(fmt::format(
          "Searched {} of {} backups. --file reads any other one from `etcd-monitor backup list`.",
          next, backups->size()));
    }
    co_return Result<void>{};
  }

  std::set<std::string> needed_snapshots() const {
    const auto& history = found_.history;
    std::set<std::string> paths;
    if (const auto revision = revision_in("rev"); revision != 0)
      paths.insert(history.part_at(revision).path);
    for (const auto& each : found_.deleted.keys) {
      paths.insert(history.part_at(each.deleted_at).path);
      paths.insert(history.part_of(each.key).path);
    }
    return paths;
  }

  Task<Result<void>> search_cluster() {
    // After a linearizable read, the member has applied the deletion.
    etcd::Kv kv(context_.cluster());
    etcd::GetOptions any{.range = etcd::KeyRange::one("/"), .count_only = true};
    const auto now = co_await kv.get(std::move(any), context_.deadline());
    if (!now && now.error().code != ErrorCode::kPermissionDenied) co_return now.error();
    if (!now) co_return snapshot_failure(now.error());
    const HistorySnapshots snapshots(request_.flags, now->header().cluster_id());
    auto history = co_await snapshots.save(context_, now->header().revision());
    if (!history) {
      snapshots.print_location();
      co_return history.error();
    }
    found_ = {.history = *std::move(history), .title = "the history of the cluster"};
    if (recovery::monitor_records().times) times_ = recovery::monitor_records().times();
    wrong_ = co_await find_target();
    snapshots.limit_size(found_.history.parts.back(), needed_snapshots());
    snapshots.print_location();
    if (!recovery::monitor_records().backups || !needs_backups()) co_return Result<void>{};
    co_return co_await search_backups(now->header().cluster_id());
  }

  CommandContext& context_;
  std::string command_;
  const Request& request_;
  recovery::RevisionTimes times_;
  DeletionSearch found_;
  std::optional<Exit> wrong_;
};

}  // namespace

Task<Parsed<DeletionSearch>> search_deletions(CommandContext& context, std::string command,
                                              const Request& request) {
  if (request.file && request.flags.is_set("snapshot-dir"))
    co_return misuse("--snapshot-dir has no effect with --file");
  const auto format = request.flags.text("write-out");
  if (format != "simple" && format != "json")
    co_return bad_feature(command + " supports the output formats simple and json");
  DeletionSearcher searcher(context, std::move(command), request);
  co_return co_await searcher.run();
}

}  // namespace etcdmon::ctl

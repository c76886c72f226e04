#include "recovery/history/cluster_history.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/disk_space.hpp"
#include "base/file_error.hpp"
#include "base/key_prefix.hpp"
#include "etcd/maintenance.hpp"
#include "etcd/snapshot.hpp"
#include "os/paths.hpp"
#include "os/temporary_file.hpp"
#include "recovery/detail/past_keys.hpp"
#include "recovery/history/kubernetes_roots.hpp"
#include "recovery/history/recent_start.hpp"
#include "recovery/history/saved_history.hpp"
#include "snapshot/excerpt.hpp"

namespace etcdmon::recovery {

namespace {

constexpr const char* kNameOfHistory = "the history of the cluster";
constexpr std::string_view kCannotRead = "cannot read the history of the cluster";
constexpr std::string_view kDefaultNamespace = "namespaces/default";
constexpr std::array<std::string_view, 3> kUsualRoots{"/registry/", "/kubernetes.io/",
                                                      "/openshift.io/"};
constexpr std::int64_t kIdentifyingKeys = 32;
// Fewer keys are always read without a snapshot.
constexpr std::int64_t kFewKeys = 10'000;
// Skipping some of them would save little.
constexpr std::int64_t kFewRevisions = 1'000;
constexpr std::size_t kMaxResources = 2'000;

using HistoryExtent = ClusterHistoryOptions::Extent;

enum class ExcerptMethod : std::uint8_t {
  kQuick,    ///< may skip the changes that the options do not need
  kCheap,    ///< gives up if a snapshot costs less
  kOnlyWay,  ///< a snapshot is not allowed, or does not fit on the disk
};

// Empty: unknown. Some releases of etcd tell only root.
Task<wire::StatusResponse> read_status(etcd::MemberConnections& cluster) {
  etcd::Maintenance maintenance(cluster.cluster());
  auto status = co_await maintenance.status(cluster.deadline());
  co_return status ? *std::move(status) : wire::StatusResponse();
}

/// Decides which keys a scope needs.
class ExcerptReader {
 public:
  /// `before`: the status of a member, from before any other read.
  ExcerptReader(etcd::MemberConnections& cluster, const ClusterHistoryOptions& options,
                ExcerptMethod method, const wire::StatusResponse& before)
      : cluster_(cluster),
        options_(options),
        scope_(options.scope),
        method_(method),
        min_raft_index_(static_cast<std::int64_t>(before.raft_applied_index())),
        past_(cluster, {.any_key = scope_.any_key(),
                        .has_transactions = is_read_only_txn_safe(before.version()),
                        .is_only_way = method == ExcerptMethod::kOnlyWay,
                        .on_progress = options.on_search}) {
    past_.set_database_bytes(before.db_size_in_use());
  }

  bool has_skipped() const { return past_.start() > past_.oldest(); }

  Task<Result<SharedDatabase>> read_state(std::int64_t revision) {
    auto done = co_await past_.find_revisions();
    if (!done) co_return done.error();
    if (revision < past_.oldest() || revision > past_.revision())
      co_return Error{ErrorCode::kOutOfRange, "the cluster does not have that revision"};
    past_.limit_to(revision);
    done = co_await find_roots();
    if (done) done = co_await add_scope();
    if (!done) co_return done.error();
    co_return finish({.revision = revision, .compact_revision = revision});
  }

  Task<Result<SharedDatabase>> read() {
    auto done = co_await past_.find_revisions();
    if (!done) co_return done.error();
    const auto after = co_await read_status(cluster_);
    if (options_.extent == HistoryExtent::kOneKey) {
      done = co_await past_.add_versions_of(scope_.word);
    } else {
      done = co_await add_history_of_scope();
    }
    if (!done) co_return done.error();
    const bool is_current = after.header().revision() >= past_.revision();
    co_return finish(
        {.revision = past_.revision(),
         .compact_revision = past_.oldest() == 1 ? 0 : past_.oldest(),
         .min_raft_index = min_raft_index_,
         .max_raft_index = is_current ? static_cast<std::int64_t>(after.raft_index()) : 0,
         .skipped_until = has_skipped() ? past_.start() : 0});
  }

 private:
  Task<Result<void>> add_history_of_scope() {
    auto done = co_await find_roots();
    if (method_ == ExcerptMethod::kQuick) {
      if (done && options_.extent == HistoryExtent::kLastDeletion)
        done = co_await skip_old_changes();
      if (done && options_.since != 0) done = co_await skip_changes_until(options_.since);
    }
    const bool seemed_plain = may_be_plain();
    if (done) done = co_await add_scope();
    // The start was chosen without regard to an API server that only the keys have revealed.
    if (done && has_skipped() &&
        (seemed_plain != may_be_plain() || starts_inside_cascade(past_, scope_, roots_)))
      done = snapshot_costs_less();
    if (done) done = co_await add_identifying_keys();
    co_return done;
  }

  Task<Result<void>> skip_old_changes() {
    // Any skipped revision may have deleted a key of a prefix or a resource.
    const bool is_several = scope_.is_prefix || (!scope_.resource.empty() && scope_.name.empty());
    if (is_several || past_.revision() - past_.oldest() <= kFewRevisions) co_return Result<void>{};
    const auto start = co_await find_recent_start(past_, scope_, roots_);
    if (start) past_.skip_until(*start);
    if (!start && start.error().code != ErrorCode::kResourceExhausted) co_return start.error();
    co_return Result<void>{};
  }

  Task<Result<void>> skip_changes_until(std::int64_t revision) {
    if (revision - past_.oldest() <= kFewRevisions || revision > past_.revision() ||
        !may_be_plain() || !scope_.resource.empty())
      co_return Result<void>{};
    if (!scope_.is_prefix) {
      // If it was a key only in the skipped revisions, the word would be taken for a prefix.
      auto key = etcd::KeyRange::one(scope_.word);
      const auto keys = co_await past_.count(std::move(key), revision);
      if (!keys) co_return keys.error();
      if (*keys == 0) co_return Result<void>{};
    }
    past_.skip_until(revision);
    co_return Result<void>{};
  }

  etcd::GetOptions oldest(etcd::KeyRange range) const {
    return {.range = std::move(range), .revision = past_.start()};
  }

  Task<Result<void>> add_scope() {
    Result<void> done;
    if (!scope_.word.empty()) done = co_await add_oldest_keys_with_word();
    if (!done) co_return done;
    if (may_be_plain() && past_.can_count()) {
      auto range = etcd::KeyRange::prefix(scope_.word);
      done = co_await past_.add_changes_of(std::move(range));
      if (!done && done.error().code != ErrorCode::kResourceExhausted) co_return done;
      learn_roots();
      // A word such as "node/a" names an object only if no key begins with it.
      if (done && may_be_plain() && (scope_.resource.empty() || !past_.entries().empty()))
        co_return done;
    }
    // A name may refer to an API server with any --etcd-prefix, and only all keys reveal those.
    if (!scope_.resource.empty() && !has_usual_root_) co_return snapshot_costs_less();
    if (scope_.needs_all_objects && !(may_be_plain() && scope_.resource.empty()))
      co_return snapshot_costs_less();
    done = co_await past_.add_all_changes();
    if (done) done = co_await add_objects();
    co_return done;
  }

  bool may_be_plain() const {
    return !scope_.word.empty() && !scope_.may_name_namespace() &&
           !roots_.may_have_objects_under(scope_.word);
  }

  void learn(std::string_view key, std::string_view value) {
    if (!key.ends_with(kDefaultNamespace) || !roots_.learn(key, value)) return;
    const auto root = key.substr(0, key.size() - kDefaultNamespace.size());
    has_usual_root_ = has_usual_root_ || std::ranges::count(kUsualRoots, root) > 0;
    scanned_roots_.emplace(root);
  }

  void learn_roots() {
    for (const auto& entry : past_.entries()) learn(entry.key, entry.value);
  }

  // The usual ones, and those above the word.
  Task<Result<void>> find_roots() {
    auto possible = scanned_roots_;
    const auto& word = scope_.word;
    for (auto end = word.find('/'); end != std::string::npos; end = word.find('/', end + 1))
      possible.insert(word.substr(0, end + 1));
    std::vector<etcd::GetOptions> reads;
    for (const auto& root : possible) {
      reads.push_back(
          {.range = {root + std::string(kDefaultNamespace)}, .revision = past_.revision()});
    }
    const PastKeys::ResponseVisitor visit = [this](const wire::RangeResponse& response) {
      for (const auto& kv : response.kvs()) learn(kv.key(), kv.value());
      return Result<void>();
    };
    auto done = co_await past_.get_each(reads, visit);
    if (done || done.error().code != ErrorCode::kPermissionDenied) co_return done;
    // The user may be allowed to read only some of them.
    for (const auto& read : reads) {
      auto reply = co_await past_.get(read);
      if (!reply && reply.error().code != ErrorCode::kPermissionDenied) co_return reply.error();
      if (reply) std::ignore = visit(*reply);
    }
    co_return Result<void>{};
  }

  Task<Result<void>> add_oldest_keys_with_word() {
    auto options = oldest(etcd::KeyRange::prefix(scope_.word));
    const auto keys = co_await past_.count(options.range, past_.start());
    if (!keys) co_return keys.error();
    if (*keys == 0) co_return Result<void>{};
    if (*keys > kFewKeys && method_ != ExcerptMethod::kOnlyWay) {
      auto everything = etcd::KeyRange::all();
      const auto all = co_await past_.count(std::move(everything), past_.start());
      if (!all) co_return all.error();
      if (*keys > *all / 2) co_return snapshot_costs_less();
    }
    const auto done = co_await past_.add_range(std::move(options));
    learn_roots();
    co_return done;
  }

  // The first key of each resource below the roots. Names are resolved by these, too.
  Task<Result<std::vector<wire::KeyValue>>> read_first_objects() {
    std::vector<wire::KeyValue> found;
    for (const auto& root : scanned_roots_) {
      auto options = oldest(etcd::KeyRange::prefix(root));
      options.limit = 1;
      while (options.range.key < options.range.end) {
        if (found.size() > kMaxResources) co_return snapshot_costs_less();
        const auto reply = co_await past_.get(options);
        if (!reply) co_return reply.error();
        if (reply->kvs().empty()) break;
        const auto& key = found.emplace_back(reply->kvs(0)).key();
        const auto path = roots_.path_of(key);
        options.range.key = path.resource().empty()
                                ? key + '\0'
                                : etcd::KeyRange::prefix(std::string(path.prefix)).end;
      }
    }
    co_return found;
  }

  // The prefixes of the objects of one resource that the names may stand for.
  std::vector<std::string> named_prefixes(const ObjectPath& path) const {
    std::vector<std::string> found;
    const std::string prefix(path.prefix);
    if (scope_.resource.empty() || prefix.empty()) return found;
    const auto named = resource_prefixes(scope_.resource);
    if (std::ranges::count(named, prefix) > 0) {
      found.push_back(prefix + scope_.name_space + (scope_.name_space.empty() ? "" : "/") +
                      scope_.name);
    }
    if (scope_.may_name_namespace()) found.push_back(prefix + scope_.name + '/');
    const auto is_of_definitions = [](const auto& each) {
      return each.ends_with(kDefinitionsFolder);
    };
    if (path.resource() == scope_.name && std::ranges::any_of(named, is_of_definitions))
      found.push_back(prefix);
    return found;
  }

  // The keys whose oldest versions are still needed: those that have changed since, the definitions
  // of custom resources, and those by which roots are recognised.
  std::set<std::string> related_keys() const {
    std::set<std::string> keys;
    std::set<std::string_view> complete;
    std::set<std::string_view> resources;
    for (const auto& entry : past_.entries())
      if (entry.revision <= past_.start()) complete.insert(entry.key);
    for (const auto& entry : past_.entries()) {
      if (complete.insert(entry.key).second && entry.version != 1) keys.emplace(entry.key);
      const auto path = roots_.path_of(entry.key);
      if (!resources.insert(path.prefix).second) continue;
      if (const auto resource = path.resource(); resource.find('.') != std::string::npos) {
        const auto root = path.root.empty() ? path_prefix(entry.key, "", 1) : path.root;
        keys.insert(fmt::format("{}{}{}", root, kDefinitionsFolder, resource));
      }
    }
    for (const auto& root : scanned_roots_) keys.insert(root + std::string(kDefaultNamespace));
    return keys;
  }

  // After all changes were added, any key of the oldest revision completes its history.
  Task<Result<void>> add_objects() {
    learn_roots();
    auto first_objects = co_await read_first_objects();
    if (!first_objects) co_return first_objects.error();
    for (const auto& first : *first_objects) {
      for (auto& prefix : named_prefixes(roots_.path_of(first.key()))) {
        auto options = oldest(etcd::KeyRange::prefix(std::move(prefix)));
        const auto added = co_await past_.add_range(std::move(options));
        if (!added) co_return added;
      }
    }
    std::vector<etcd::GetOptions> reads;
    for (const auto& key : related_keys()) reads.push_back(oldest(etcd::KeyRange::one(key)));
    auto done = co_await past_.add_each(reads);
    for (auto& first : *first_objects)
      if (done) done = past_.add(std::move(first));
    co_return done;
  }

  // A backup or a segment of another history has other values for these.
  Task<Result<void>> add_identifying_keys() {
    etcd::GetOptions first{
        .range = etcd::KeyRange::all(), .limit = kIdentifyingKeys, .revision = past_.revision()};
    auto done = co_await past_.add_range(std::move(first));
    // For a user who may read only the scope, its keys have to do.
    if (!done && done.error().code == ErrorCode::kPermissionDenied) done = {};
    co_return done;
  }

  Result<SharedDatabase> finish(const snapshot::ExcerptFacts& facts) const {
    std::string bytes;
    const auto append = [&bytes](std::string_view piece) {
      bytes += piece;
      return Result<void>();
    };
    ETCDMON_TRY(const auto beginning, snapshot::write_excerpt(past_.entries(), facts, append));
    bytes.replace(0, beginning.size(), beginning);
    auto mapping = snapshot::MappedFile::of(std::move(bytes));
    ETCDMON_TRY(const auto log, snapshot::KeyLog::read(mapping.bytes()));
    return std::make_shared<const DatabaseFile>(
        DatabaseFile{kNameOfHistory, std::move(mapping), JoinedLog(log), true});
  }

  etcd::MemberConnections& cluster_;
  const ClusterHistoryOptions& options_;
  const KeyScope& scope_;
  ExcerptMethod method_;
  std::int64_t min_raft_index_;
  PastKeys past_;
  KubernetesRoots roots_;
  std::set<std::string> scanned_roots_{kUsualRoots.begin(), kUsualRoots.end()};
  bool has_usual_root_ = false;
};

Task<Result<SharedDatabase>> read_excerpt(etcd::MemberConnections& cluster,
                                          const ClusterHistoryOptions& options,
                                          ExcerptMethod method) {
  const auto status = co_await read_status(cluster);
  {
    ExcerptReader reader(cluster, options, method, status);
    auto excerpt = co_await reader.read();
    if (excerpt || !reader.has_skipped()) co_return excerpt;
  }
  ExcerptReader whole(cluster, options, ExcerptMethod::kCheap, status);
  co_return co_await whole.read();
}

// Where a mapped file cannot be deleted, the file must outlive its mapping.
struct ReceivedSnapshot {
  os::TemporaryFile file;
  SharedDatabase database{};
};

Task<Result<SharedDatabase>> read_whole_snapshot(etcd::MemberConnections& cluster,
                                                 const ClusterHistoryOptions& options) {
  auto directory = options.directory;
  if (!make_saved_directory(directory)) directory = os::large_temporary_directory();
  auto created = os::TemporaryFile::create((directory / ".etcd-monitor-").string());
  if (!created) co_return file_error("writing to", directory.string(), created.error());
  const auto received = std::make_shared<ReceivedSnapshot>(ReceivedSnapshot{std::move(*created)});
  received->file.hide();
  std::uint64_t written = 0;
  const etcd::SnapshotSink write = [&](std::string_view bytes, std::uint64_t total) {
    auto granted = grant_space(
        directory,
        {.bytes = total - written, .database_bytes = total, .min_free = options.min_free_space});
    if (!granted) return granted;
    if (const auto error = received->file.file().write(bytes))
      return Result<void>(file_error("writing to", directory.string(), error));
    written += bytes.size();
    if (options.on_progress) options.on_progress(written, total);
    return granted;
  };
  const auto done = co_await etcd::stream_snapshot(cluster.cluster(), write);
  if (options.on_progress) options.on_progress(0, 0);
  if (!done) co_return done.error();
  auto mapping = snapshot::MappedFile::open(received->file.path());
  if (!mapping) co_return mapping.error();
  auto database = read_database(kNameOfHistory, *std::move(mapping));
  if (!database) co_return database.error();
  if (!(*database)->has_checksum)
    co_return Error{ErrorCode::kDataLoss, "the snapshot has ended before its checksum"};
  received->database = *std::move(database);
  co_return SharedDatabase(received, received->database.get());
}

}  // namespace

Task<Result<SharedDatabase>> read_cluster_history(etcd::MemberConnections& cluster,
                                                  ClusterHistoryOptions options) {
  if (!options.scope.is_all()) {
    auto excerpt = co_await read_excerpt(cluster, options, ExcerptMethod::kQuick);
    if (excerpt) co_return excerpt;
  }
  auto whole = co_await read_whole_snapshot(cluster, options);
  const bool is_impossible = !whole && (whole.error().code == ErrorCode::kPermissionDenied ||
                                        whole.error().code == ErrorCode::kResourceExhausted);
  if (is_impossible && !options.scope.is_all()) {
    auto excerpt = co_await read_excerpt(cluster, options, ExcerptMethod::kOnlyWay);
    if (excerpt) co_return excerpt;
  }
  if (!whole) co_return history_failure(whole.error());
  if ((*whole)->log.revision() >= options.min_revision) co_return whole;
  co_return Error{ErrorCode::kUnavailable,
                  "the member that sent the snapshot is lagging behind: run the command again"};
}

Task<Result<SharedDatabase>> read_state_of_scope(etcd::MemberConnections& cluster,
                                                 const KeyScope& scope, std::int64_t revision) {
  if (scope.is_all()) co_return snapshot_costs_less();
  const auto status = co_await read_status(cluster);
  const ClusterHistoryOptions options{.scope = scope};
  ExcerptReader reader(cluster, options, ExcerptMethod::kCheap, status);
  co_return co_await reader.read_state(revision);
}

Error history_failure(const Error& error) {
  std::string_view advice;
  if (error.code == ErrorCode::kPermissionDenied && error.cause != Cause::kLocal)
    advice = ". This needs the root role or, outside Kubernetes, the permission to read the prefix";
  if (error.code == ErrorCode::kResourceExhausted)
    advice = ". This needs a temporary snapshot, and --snapshot-dir selects another directory";
  return {error.code, fmt::format("{}: {}{}", kCannotRead, error.message, advice), Cause::kNone,
          ErrorReason::kHistoryUnreadable};
}

}  // namespace etcdmon::recovery

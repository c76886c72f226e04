#include "recovery/history/saved_history.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "backup/encryption.hpp"
#include "base/disk_space.hpp"
#include "base/file_error.hpp"
#include "base/ids.hpp"
#include "base/stable_hash.hpp"
#include "os/permissions.hpp"
#include "os/temporary_file.hpp"
#include "recovery/history/monitor_data.hpp"
#include "snapshot/database_writer.hpp"

namespace etcdmon::recovery {

namespace {

using SavedKind = SavedHistory::Kind;

constexpr std::string_view kValuesSuffix = ".values";
constexpr std::string_view kEncryptedValuesSuffix = ".values.age";
constexpr std::string_view kPatchFilePrefix = "revert-";
constexpr std::string_view kPatchFileSuffix = ".kubectl-patch";
constexpr std::chrono::days kSavedRetention{7};
// What a killed run has left of the file that it was writing.
constexpr std::chrono::minutes kPartRetention{10};
// With the unused end of its page.
constexpr std::uint64_t kSavedBytesPerEntry = 256;

std::string_view prefix_of(SavedKind kind) {
  if (kind == SavedKind::kSnapshot) return "undelete-";
  return kind == SavedKind::kDeleted ? "deleted-" : "replaced-";
}

// "undelete-CLUSTER-ID.db" or "deleted-CLUSTER-rCOMPACTION-ID.values". The pattern is strict, since
// the directory may have the user's files.
struct SavedName {
  SavedKind kind = SavedKind::kSnapshot;
  std::uint64_t cluster_id = 0;
  std::int64_t compact_revision = -1;
  std::uint64_t id = 0;
  std::string_view ending{};
};

std::optional<SavedName> parse_saved_name(std::string_view name) {
  constexpr std::size_t kIdDigits = 16;
  const auto take = [&name](std::string_view before, auto& number, int base) {
    if (!name.starts_with(before)) return false;
    const auto* const last = name.data() + name.size();
    const auto [end, error] = std::from_chars(name.data() + before.size(), last, number, base);
    name = std::string_view(end, last);
    return error == std::errc();
  };
  for (const auto kind : {SavedKind::kSnapshot, SavedKind::kDeleted, SavedKind::kReplaced}) {
    if (!name.starts_with(prefix_of(kind))) continue;
    SavedName parsed{.kind = kind};
    if (!take(prefix_of(kind), parsed.cluster_id, 16)) break;
    if (kind != SavedKind::kSnapshot && !take("-r", parsed.compact_revision, 10)) break;
    if (!name.starts_with('-') || name.find_first_not_of("0123456789abcdef", 1) != kIdDigits + 1)
      break;
    parsed.id = parse_hex(name.substr(1, kIdDigits)).value_or(0);
    parsed.ending = name.substr(kIdDigits + 1);
    return parsed;
  }
  return std::nullopt;
}

bool is_patch_file_name(std::string_view name) {
  return name.starts_with(kPatchFilePrefix) && name.ends_with(kPatchFileSuffix);
}

// Whether a key of the scope that the file lacks did not exist.
bool has_whole_scope(const snapshot::KeyLog& log, const KeyScope& scope) {
  const auto facts = snapshot::excerpt_facts_of(log);
  if (!facts) return true;
  const auto& range = facts->whole_range;
  if (range.key.empty()) return false;
  if (range.end.empty()) return !scope.is_prefix && scope.word == range.key;
  return range.is_all() || (!scope.may_name_namespace() && scope.word.starts_with(range.key));
}

Result<void> write_values(const os::TemporaryFile& file, std::vector<snapshot::KeyEntry> entries,
                          const snapshot::ExcerptFacts& facts) {
  const auto append = [&file](std::string_view bytes) -> Result<void> {
    if (const auto error = file.file().write(bytes))
      return file_error("writing", file.path(), error);
    return {};
  };
  ETCDMON_TRY(auto meta_pages, snapshot::write_excerpt(std::move(entries), facts, append));
  const auto sealed = snapshot::seal_snapshot(file.file(), {.meta_pages = std::move(meta_pages)});
  if (!sealed) return file_error("writing", file.path(), sealed.error());
  return {};
}

// Replaces the file in one step. `recipients`: empty if it is not encrypted.
Task<Result<void>> write_saved_file(std::string path, std::vector<snapshot::KeyEntry> entries,
                                    snapshot::ExcerptFacts facts,
                                    std::vector<std::string> recipients) {
  const bool is_encrypted = !recipients.empty();
  auto plain = os::TemporaryFile::create(path + ".part.");
  if (!plain) co_return file_error("writing", path, plain.error());
  if (is_encrypted) plain->hide();
  const auto done = write_values(*plain, std::move(entries), facts);
  if (!done) co_return done.error();
  const auto plain_path = plain->path();
  auto result = is_encrypted ? os::TemporaryFile::create(path + ".part.") : std::move(plain);
  if (!result) co_return file_error("writing", path, result.error());
  if (is_encrypted) {
    const auto encrypted =
        co_await backup::encrypt_file(std::move(recipients), plain_path, result->path());
    if (!encrypted) co_return encrypted.error();
  }
  if (const auto error = result->commit(path)) co_return file_error("writing", path, error);
  co_return Result<void>{};
}

// In a shared directory, another user must not decide what is written to the cluster.
Result<void> require_own_file(const std::string& path) {
  if (!os::belongs_to_other_user(path)) return {};
  return Error{ErrorCode::kPermissionDenied, path + " belongs to another user"};
}

// Whether a compaction has removed all changes by which the two could be compared.
bool has_gap_between(const snapshot::KeyLog& older, const snapshot::KeyLog& newer) {
  return newer.compact_revision() >= older.revision();
}

// Each revision takes a Raft entry, and a restore starts the Raft log again.
bool is_restored_between(const snapshot::KeyLog& older, const snapshot::KeyLog& newer) {
  const auto before = facts_of(older).min_raft_index;
  const auto after = facts_of(newer).max_raft_index;
  return before != 0 && after != 0 && after < before + newer.revision() - older.revision();
}

bool may_precede(const snapshot::KeyLog& older, const snapshot::KeyLog& newer) {
  return is_continuation(older, newer) &&
         !(has_gap_between(older, newer) && is_restored_between(older, newer));
}

// `file` contradicts the oldest part. Returns how many parts precede a gap across which `file` fits
// as well as they do.
std::ptrdiff_t count_rivals(const std::vector<KeyHistory::Part>& parts,
                            const snapshot::KeyLog& file) {
  for (std::size_t i = 1; i < parts.size(); ++i) {
    const auto& newer = parts[i].file->log.base();
    if (has_gap_between(parts[i - 1].file->log.base(), newer) && may_precede(file, newer))
      return static_cast<std::ptrdiff_t>(i);
  }
  return 0;
}

std::pair<std::int64_t, std::int64_t> age_of(const KeyHistory::Part& part) {
  return {part.file->log.revision(), part.file->log.compact_revision()};
}

}  // namespace

snapshot::ExcerptFacts facts_of(const snapshot::KeyLog& log) {
  if (auto facts = snapshot::excerpt_facts_of(log)) return *std::move(facts);
  std::uint64_t index = 0;
  const auto done = log.file().visit_bucket("meta", [&index](const snapshot::BoltFile::Item& item) {
    if (item.key == "consistent_index" && item.value.size() == sizeof index)
      for (const char byte : item.value) index = index << 8U | static_cast<unsigned char>(byte);
    return Result<void>();
  });
  const auto applied = done ? static_cast<std::int64_t>(index) : 0;
  return {log.revision(), log.compact_revision(), applied, applied};
}

Result<void> make_saved_directory(const std::filesystem::path& directory) {
  if (directory.empty()) return Error{ErrorCode::kNotFound, "the user has no home directory"};
  std::error_code error;
  if (std::filesystem::create_directories(directory, error)) error = os::make_private(directory);
  if (!error) error = os::check_writable(directory);
  if (!error) return {};
  return Error{ErrorCode::kPermissionDenied,
               fmt::format("{}: {}", directory.string(), error.message())};
}

bool is_encrypted_values_file(std::string_view path) {
  return path.ends_with(kEncryptedValuesSuffix);
}

std::string patch_file_name(std::string_view id) {
  return fmt::format("{}{}{}", kPatchFilePrefix, id, kPatchFileSuffix);
}

void remove_expired_files(const std::filesystem::path& directory) {
  const auto now = std::filesystem::file_time_type::clock::now();
  std::error_code error;
  for (const auto& file : std::filesystem::directory_iterator(directory, error)) {
    const auto name = file.path().filename().string();
    const auto written = file.last_write_time(error);
    if (error || !(parse_saved_name(name) || is_patch_file_name(name))) continue;
    const bool is_part = name.find(".part.") != std::string::npos;
    if (written < now - kSavedRetention || (is_part && written < now - kPartRetention))
      std::filesystem::remove(file.path(), error);
  }
}

SavedHistory::SavedHistory(const MonitorData& monitor, Options options)
    : monitor_(monitor), options_(std::move(options)) {
  remove_expired_files(options_.directory);
}

std::vector<SavedHistory::File> SavedHistory::list() const {
  std::vector<File> files;
  std::error_code error;
  for (const auto& file : std::filesystem::directory_iterator(options_.directory, error)) {
    const auto name = file.path().filename().string();
    const auto parsed = parse_saved_name(name);
    if (!parsed || parsed->cluster_id != options_.cluster_id) continue;
    // Release 0.4.0 also left complete snapshots with the ending ".new".
    if (parsed->ending == ".db" || parsed->ending.ends_with(".new") ||
        parsed->ending == kValuesSuffix || parsed->ending == kEncryptedValuesSuffix)
      files.push_back({file.path().string(), parsed->kind, parsed->compact_revision, parsed->id});
  }
  std::ranges::sort(files, {}, &File::path);
  return files;
}

bool SavedHistory::may_have_answer(const File& file, const snapshot::KeyLog& log,
                                   std::int64_t revision) const {
  if (revision != 0 && !log.readable_revision(revision)) return false;
  if (file.kind == Kind::kSnapshot) return log.compact_revision() != options_.compact_revision;
  if (file.kind == Kind::kReplaced) return has_whole_scope(log, options_.scope);
  bool has_key = false;
  const auto done =
      log.visit(options_.scope.range(), [&has_key](const snapshot::KeyEntry&) { has_key = true; });
  return has_key || !done;
}

// Null: the file cannot have the answer. That is decided before its checksum, which reads all of
// it.
Result<SharedDatabase> SavedHistory::open(const File& file, std::int64_t revision) const {
  if (const auto own = require_own_file(file.path); !own) return own.error();
  ETCDMON_TRY(auto mapping, monitor_.map(file.path));
  const auto log = snapshot::KeyLog::read(mapping.bytes());
  if (log && !may_have_answer(file, *log, revision)) return SharedDatabase();
  auto database = read_database(file.path, std::move(mapping));
  if (!database) return with_context(std::move(database).error(), file.path);
  return database;
}

bool SavedHistory::add_to(KeyHistory& history, SavedFiles wanted, const Fits& fits) {
  if (options_.compact_revision == 0) return false;
  std::vector<KeyHistory::Part> files;
  for (const auto& file : list()) {
    const bool is_wanted = file.kind == Kind::kDeleted ? wanted.deleted_values : wanted.snapshots;
    if (!is_wanted || file.compact_revision == options_.compact_revision ||
        tried_.contains(file.path))
      continue;
    const auto database = open(file, wanted.revision);
    if (database && !*database) continue;
    tried_.insert(file.path);
    if (database) {
      files.push_back(
          {.file = *database, .path = file.path, .is_partial = file.kind == Kind::kDeleted});
    } else {
      options_.note("Warning: a saved file is not used: " + database.error().message);
    }
  }
  KeyHistory chain;
  if (!history.parts.empty()) chain.parts.push_back(history.parts.back());
  const auto known = chain.parts.size();
  prepend(std::move(files), fits, chain);
  chain.parts.resize(chain.parts.size() - known);
  for (const auto& part : chain.parts) {
    const auto end = history.parts.end() - static_cast<std::ptrdiff_t>(known);
    history.parts.insert(
        std::ranges::upper_bound(history.parts.begin(), end, age_of(part), {}, age_of), part);
  }
  return !chain.parts.empty();
}

// `fits` judges the files as long as `history` has no parts.
void SavedHistory::prepend(std::vector<KeyHistory::Part> files, const Fits& fits,
                           KeyHistory& history) const {
  std::ranges::stable_sort(files, std::greater(), age_of);
  auto& parts = history.parts;
  const auto leave_out = [this](const std::string& path, std::string_view reason) {
    options_.note(
        fmt::format("Warning: the saved file {} is not used: {}. --file reads it.", path, reason));
  };
  constexpr std::string_view kUndecided =
      "the saved files contradict each other, and it is unknown which one is from before a "
      "restore";
  bool is_undecided = false;
  // A partial file may share no key with the next one, so the comparison goes on to a whole one.
  const auto precedes_parts = [&](const snapshot::KeyLog& log) {
    for (const auto& part : parts) {
      if (!may_precede(log, part.file->log.base())) return false;
      if (!part.is_partial) return true;
    }
    return fits(log);
  };
  for (const auto& file : files) {
    const auto& log = file.file->log.base();
    if (!is_undecided && precedes_parts(log)) {
      parts.insert(parts.begin(), file);
      continue;
    }
    const auto rivals = is_undecided ? 0 : count_rivals(parts, log);
    std::for_each(parts.begin(), parts.begin() + rivals,
                  [&](const KeyHistory::Part& each) { leave_out(each.path, kUndecided); });
    parts.erase(parts.begin(), parts.begin() + rivals);
    is_undecided = is_undecided || rivals > 0;
    leave_out(file.path,
              is_undecided
                  ? kUndecided
                  : "it is from before a restore, or from another cluster with the same ID");
  }
}

Task<Result<std::string>> SavedHistory::save(Kind kind, std::vector<snapshot::KeyEntry> entries,
                                             snapshot::ExcerptFacts facts,
                                             std::uint64_t database_bytes,
                                             std::optional<std::uint64_t> id) const {
  auto policy = monitor_.storage_policy();
  const bool is_encrypted = !policy.recipients.empty();
  // Deleted values do not change, but a revert is undone from the revision at which it began.
  auto sum = fnv1a(kind == Kind::kReplaced ? facts.whole_range.key + facts.whole_range.end : "") +
             static_cast<std::uint64_t>(kind == Kind::kReplaced ? facts.revision : 0);
  std::uint64_t bytes = 0;
  for (const auto& entry : entries) {
    sum += (fnv1a(entry.key) + std::hash<std::string_view>{}(entry.value)) *
           (2 * static_cast<std::uint64_t>(entry.revision) + 1);
    bytes += entry.key.size() + entry.value.size() + kSavedBytesPerEntry;
  }
  const auto& directory = options_.directory;
  const auto path =
      (directory / fmt::format("{}{:x}-r{}-{:016x}{}", prefix_of(kind), options_.cluster_id,
                               facts.compact_revision, id.value_or(sum),
                               is_encrypted ? kEncryptedValuesSuffix : kValuesSuffix))
          .string();
  auto done = make_saved_directory(directory);
  if (!done) co_return done.error();
  std::error_code unknown;
  if (std::filesystem::exists(path, unknown) && !os::belongs_to_other_user(path)) co_return path;
  done = grant_space(directory, {.bytes = is_encrypted ? 2 * bytes : bytes,
                                 .database_bytes = database_bytes,
                                 .min_free = policy.min_free_space});
  if (!done) co_return done.error();
  done = co_await write_saved_file(path, std::move(entries), std::move(facts),
                                   std::move(policy.recipients));
  if (!done) co_return done.error();
  co_return path;
}

Task<Result<void>> SavedHistory::shrink(std::string path, std::vector<snapshot::KeyEntry> entries,
                                        snapshot::ExcerptFacts facts) const {
  std::vector<std::string> recipients;
  if (is_encrypted_values_file(path)) {
    recipients = monitor_.storage_policy().recipients;
    if (recipients.empty())
      co_return Error{ErrorCode::kFailedPrecondition, "it is encrypted, and backups are not"};
  }
  std::error_code error;
  const auto written = std::filesystem::last_write_time(path, error);
  if (error) co_return file_error("reading", path, error);
  const auto done =
      co_await write_saved_file(path, std::move(entries), std::move(facts), std::move(recipients));
  if (done) std::filesystem::last_write_time(path, written, error);
  co_return done;
}

std::string SavedHistory::path_of(Kind kind, std::uint64_t id) const {
  for (const auto& file : list())
    if (file.kind == kind && file.id == id) return file.path;
  return {};
}

Result<SharedDatabase> SavedHistory::open(const std::string& path) const {
  if (const auto own = require_own_file(path); !own) return own.error();
  return open_database(monitor_, path);
}

std::vector<SharedDatabase> SavedHistory::open_deleted_values(const std::string& except) const {
  std::vector<SharedDatabase> found;
  for (const auto& file : list()) {
    if (file.kind != Kind::kDeleted || file.path == except) continue;
    if (const auto database = open(file, 0); database && *database) found.push_back(*database);
  }
  return found;
}

}  // namespace etcdmon::recovery

// recovery/history/saved_history.hpp: the files that protect values from the next compaction, and
// the whole snapshots that releases up to 0.9.0 saved for that.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "async/task.hpp"
#include "recovery/history/key_history.hpp"
#include "recovery/history/key_scope.hpp"
#include "snapshot/excerpt.hpp"

namespace etcdmon::recovery {

/// Which saved files can have the answer to a question.
struct SavedFiles {
  bool snapshots = false;       ///< and other files that have all keys of the scope
  bool deleted_values = false;  ///< these have only some keys
  std::int64_t revision = 0;    ///< that they must have; 0: any
};

/// The saved files of one cluster. A file that cannot be used is named in a note.
class SavedHistory {
 public:
  enum class Kind : std::uint8_t { kSnapshot, kDeleted, kReplaced };
  using Fits = std::function<bool(const snapshot::KeyLog&)>;

  struct Options {
    std::filesystem::path directory{};  ///< empty: the user has no home
    std::uint64_t cluster_id = 0;
    /// The cluster's. It has everything that was saved since that compaction.
    std::int64_t compact_revision = 0;
    KeyScope scope{};
    Notes note{};
  };

  /// Calls remove_expired_files().
  SavedHistory(const MonitorData& monitor, Options options);

  /// Adds the files that precede the last part of `history`, each at most once. If it has no parts,
  /// they end with the newest file that `fits` the cluster. False: none was added.
  bool add_to(KeyHistory& history, SavedFiles wanted, const Fits& fits = {});

  /// Writes a private file, encrypted if backups are, and returns its path. The same entries give
  /// the same file. `database_bytes`: see SpaceRequest. `id`: for path_of().
  /// Errors: those of grant_space() and encrypt_file(); kPermissionDenied, kNotFound.
  Task<Result<std::string>> save(Kind kind, std::vector<snapshot::KeyEntry> entries,
                                 snapshot::ExcerptFacts facts, std::uint64_t database_bytes,
                                 std::optional<std::uint64_t> id = {}) const;
  /// Leaves only `entries` in a saved file. Its name stays, since printed commands have it, and so
  /// does the time at which it expires.
  /// Errors: kFailedPrecondition: it is encrypted, and backups are not; those of encrypt_file().
  Task<Result<void>> shrink(std::string path, std::vector<snapshot::KeyEntry> entries,
                            snapshot::ExcerptFacts facts) const;
  /// Empty: there is no such file.
  std::string path_of(Kind kind, std::uint64_t id) const;
  /// Errors: kPermissionDenied; those of open_database().
  Result<SharedDatabase> open(const std::string& path) const;
  /// The readable files of deleted values that have keys of the scope, except for one path.
  std::vector<SharedDatabase> open_deleted_values(const std::string& except) const;

 private:
  struct File {
    std::string path{};
    Kind kind = Kind::kSnapshot;
    std::int64_t compact_revision = -1;  ///< -1: the name does not tell
    std::uint64_t id = 0;
  };

  std::vector<File> list() const;
  bool may_have_answer(const File& file, const snapshot::KeyLog& log, std::int64_t revision) const;
  Result<SharedDatabase> open(const File& file, std::int64_t revision) const;
  void prepend(std::vector<KeyHistory::Part> files, const Fits& fits, KeyHistory& history) const;

  const MonitorData& monitor_;
  Options options_;
  std::set<std::string> tried_;
};

/// Deletes the saved files of all clusters that are more than a week old.
void remove_expired_files(const std::filesystem::path& directory);

/// Of a snapshot or an excerpt.
snapshot::ExcerptFacts facts_of(const snapshot::KeyLog& log);

/// Creates it as a private one if it is missing. Errors: kNotFound, kPermissionDenied.
Result<void> make_saved_directory(const std::filesystem::path& directory);

/// Whether `path` names saved values that are encrypted. Unlike a backup, they have no record.
bool is_encrypted_values_file(std::string_view path);

/// A file with this name in the directory is deleted like the others.
std::string patch_file_name(std::string_view id);

}  // namespace etcdmon::recovery

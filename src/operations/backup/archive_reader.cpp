#include "backup/archive_reader.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "async/event.hpp"
#include "async/run_on.hpp"
#include "backup/encryption.hpp"
#include "base/digest.hpp"
#include "base/printable_text.hpp"

namespace etcdmon::backup {

namespace {

constexpr std::size_t kFewestAhead = 2;
constexpr std::size_t kMostAhead = 16;
constexpr std::uint64_t kStoredBytesAhead = 2'000'000;

Result<snapshot::Segment> checked_segment(const SegmentName& name, std::string_view file) {
  ETCDMON_TRY(auto segment, snapshot::Segment::read(file));
  const auto& header = segment.header();
  if (header.cluster != name.chain.cluster || header.chain != to_string(name.chain)) {
    return Error{ErrorCode::kDataLoss,
                 fmt::format("it belongs to another change log (cluster {}, chain {})",
                             to_hex(header.cluster), printable_line(header.chain)),
                 Cause::kLocal};
  }
  if (segment.first().revision != name.first || segment.last().revision != name.last) {
    return Error{ErrorCode::kDataLoss,
                 fmt::format("it has the revisions {} to {}, not those of its name",
                             segment.first().revision, segment.last().revision),
                 Cause::kLocal};
  }
  return segment;
}

Result<AgeKey> key_for(Job& job, const SegmentName& name) {
  if (!name.is_encrypted) return AgeKey();
  if (!age_key_file().empty()) return open_age_key(job);
  return Error{ErrorCode::kFailedPrecondition,
               "the change log is encrypted: set AGE_KEY_FILE to the file with the secret key of "
               "the backups",
               Cause::kLocal};
}

// A missing `age` must not look like a missing file.
Error as_decryption_error(Error error, const std::string& file) {
  if (error.code == ErrorCode::kNotFound) error.code = ErrorCode::kFailedPrecondition;
  return with_context(std::move(error), file);
}

Result<SnapshotBytes> with_recorded_hash(Result<snapshot::MappedDatabase> database,
                                         const BackupRecord& record) {
  if (!database) return database.error();
  const auto owner = std::make_shared<snapshot::MappedDatabase>(*std::move(database));
  const auto bytes = owner->mapping.bytes();
  if (sha256_hex(bytes) == record.sha256) return SnapshotBytes{bytes, owner};
  return Error{ErrorCode::kDataLoss,
               record.file_name() + " has changed since it was written: its SHA-256 differs",
               Cause::kLocal};
}

}  // namespace

struct ArchiveReader::Load {
  StoredSegment segment{};
  AgeKey key{};
  Result<snapshot::Segment> result = Error{ErrorCode::kInternal, "not read"};
  async::Event done{};
};

ArchiveReader::ArchiveReader(Archive& archive)
    : archive_(archive), scope_(archive.job().loop().get_executor(), Logger{}) {}

ArchiveReader::~ArchiveReader() {
  run_on(archive_.job().loop(), close());
}

Task<> ArchiveReader::close() {
  co_await scope_.close();
  static_cast<void>(
      co_await pool_.close(std::chrono::steady_clock::now() + std::chrono::seconds(10)));
}

Task<Result<snapshot::Segment>> ArchiveReader::fetch_and_check(SegmentName name, AgeKey key) {
  auto bytes = co_await archive_.get(name);
  if (!bytes) co_return with_context(std::move(bytes).error(), to_string(name));
  const auto file = fmt::format("{}/{}/{}", archive_.location(), kChangesFolder, to_string(name));
  if (name.is_encrypted) bytes = co_await decrypt_bytes(std::move(key), *std::move(bytes));
  if (!bytes) co_return as_decryption_error(std::move(bytes).error(), file);
  auto check = [name, content = *std::move(bytes)] { return checked_segment(name, content); };
  auto segment = co_await pool_.run(std::move(check));
  if (segment) co_return segment;
  co_return with_context(std::move(segment).error(), file);
}

Task<> ArchiveReader::load(std::shared_ptr<Load> started) {
  started->result = co_await fetch_and_check(started->segment.name, started->key);
  started->done.set();
}

Task<Result<snapshot::Segment>> ArchiveReader::result_of(std::shared_ptr<Load> started) {
  co_await started->done.wait();
  co_return std::move(started->result);
}

std::shared_ptr<ArchiveReader::Load> ArchiveReader::begin(const StoredSegment& segment) {
  auto started = std::make_shared<Load>();
  started->segment = segment;
  if (auto key = key_for(archive_.job(), segment.name)) {
    started->key = *std::move(key);
    scope_.spawn("segment", load(started));
  } else {
    started->result = key.error();
    started->done.set();
  }
  return started;
}

void ArchiveReader::expect(const std::vector<StoredSegment>& segments) {
  expected_.assign(segments.begin(), segments.end());
  ahead_.clear();
  window_ = 0;
}

void ArchiveReader::read_ahead() {
  window_ = std::min(window_ + kFewestAhead, kMostAhead);
  std::uint64_t bytes = 0;
  for (const auto& each : ahead_) bytes += each->segment.bytes;
  for (; !expected_.empty() && ahead_.size() < window_; expected_.pop_front()) {
    bytes += expected_.front().bytes;
    if (ahead_.size() >= kFewestAhead && bytes > kStoredBytesAhead) break;
    if (!ahead_.empty() && ahead_.back()->key.may_prompt) break;
    ahead_.push_back(begin(expected_.front()));
  }
}

Result<snapshot::Segment> ArchiveReader::read(const StoredSegment& segment) {
  if (const auto running = archive_.job().check(); !running) return running.error();
  read_ahead();
  const bool is_next = !ahead_.empty() && ahead_.front()->segment == segment;
  auto started = is_next ? ahead_.front() : begin(segment);
  if (is_next) ahead_.pop_front();
  auto result = archive_.wait(result_of(std::move(started)));
  // The others advance only while the loop runs.
  auto& loop = archive_.job().loop();
  loop.poll();
  loop.restart();
  return result;
}

void ArchiveReader::prepare(const BackupRecord& backup) {
  const auto scratch =
      backup.encryption ? archive_.job().make_local_scratch() : archive_.make_fetch_scratch();
  auto database = scratch ? map_backup(archive_, backup, *scratch)
                          : Result<snapshot::MappedDatabase>(scratch.error());
  prepared_ = backup.name;
  opened_ = std::async(std::launch::async, with_recorded_hash, std::move(database), backup);
}

Result<SnapshotBytes> ArchiveReader::open(const BackupRecord& backup) {
  if (prepared_ != backup.name) prepare(backup);
  prepared_.clear();
  return opened_.get();
}

Result<snapshot::MappedDatabase> map_backup(Archive& archive, const BackupRecord& backup,
                                            const launcher::ScratchDir& scratch) {
  ETCDMON_TRY(auto file, archive.fetch(backup, scratch.path().string()));
  return map_backup_file(archive.job(), backup, std::move(file), scratch);
}

Result<snapshot::MappedDatabase> map_backup_file(Job& job, const BackupRecord& backup,
                                                 std::string file,
                                                 const launcher::ScratchDir& scratch) {
  const auto directory = scratch.path().string();
  if (backup.encryption) {
    if (const auto same = check_encrypted_file(backup, file); !same) return same.error();
    const auto encrypted = std::exchange(file, directory + "/decrypted");
    if (const auto done = decrypt_backup(job, backup, encrypted, file); !done)
      return as_decryption_error(done.error(), backup.file_name());
  }
  auto database = snapshot::map_database(
      file, {.directory = directory, .stop = &job.stop(), .max_bytes = backup.bytes});
  if (!database && database.error().code == ErrorCode::kInvalidArgument)
    database.error().code = ErrorCode::kDataLoss;
  return database;
}

}  // namespace etcdmon::backup

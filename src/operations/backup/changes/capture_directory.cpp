#include "backup/changes/capture_directory.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <sstream>
#include <thread>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "backup/encryption.hpp"
#include "backup/files/file_store.hpp"
#include "base/disk_space.hpp"
#include "os/permissions.hpp"

namespace etcdmon::backup {

namespace {

constexpr std::string_view kRequestFile = "store-now";
constexpr std::string_view kChainsFile = "chains";
constexpr std::string_view kStallFile = "stalled";
constexpr std::size_t kMaxKeptChains = 1'000;
constexpr std::size_t kMaxNoteBytes = 100'000;

// Empty: it cannot be read.
std::string read_note(const std::filesystem::path& path) {
  // Another user may have created that directory in /tmp.
  if (os::is_planted(path.parent_path())) return {};
  const auto file = os::File::open(path);
  if (!file) return {};
  auto text = file->read_to_end(kMaxNoteBytes);
  return text ? *std::move(text) : std::string();
}

std::vector<std::pair<SegmentName, std::filesystem::path>> waiting_in(
    const std::filesystem::path& directory) {
  std::vector<std::pair<SegmentName, std::filesystem::path>> files;
  std::error_code failure;
  for (std::filesystem::directory_iterator entry(directory, failure), end; !failure && entry != end;
       entry.increment(failure)) {
    if (auto name = parse_segment_name(entry->path().filename().string()))
      files.emplace_back(*std::move(name), entry->path());
  }
  std::ranges::sort(files);
  return files;
}

}  // namespace

CaptureDirectory::CaptureDirectory(const Job::Options& job)
    : recipients_(job.settings.encryption.recipients),
      min_free_(job.settings.min_free_space.value) {
  // The state directory outlasts a restart, and is the same for a service and a user's shell.
  const auto& scratch = job.settings.scratch_directory;
  path_ = !job.state_directory.empty() ? job.state_directory
          : !scratch.empty()           ? scratch
                                       : job.default_scratch;
  path_ /= "etcd-monitor-capture-" + job.cluster;
}

bool CaptureDirectory::claim() {
  if (lock_) return true;
  if (auto claimed = WorkDirectory::claim(path_)) lock_ = *std::move(claimed);
  return lock_.has_value();
}

std::vector<FinishedSegment> CaptureDirectory::read_waiting() {
  std::vector<FinishedSegment> segments;
  if (!lock_) return segments;
  for (auto& [name, path] : waiting_in(path_)) {
    const auto file = os::File::open(path);
    if (!file) continue;
    auto bytes = file->read_to_end(kMaxSmallFile);
    if (!bytes) continue;
    segments.push_back({.name = name, .bytes = *std::move(bytes), .is_sealed = name.is_encrypted});
    waiting_.push_back(path);
  }
  return segments;
}

Task<Result<void>> CaptureDirectory::save_waiting(std::deque<FinishedSegment> segments,
                                                  std::uint64_t database_bytes) {
  if (!claim())
    co_return Error{ErrorCode::kUnavailable, path_.string() + " is in use or not writable"};
  for (auto& segment : segments) {
    Result<std::string> bytes = std::move(segment.bytes);
    if (segment.name.is_encrypted && !segment.is_sealed)
      bytes = co_await encrypt_bytes(recipients_, *std::move(bytes));
    if (!bytes) co_return bytes.error();
    auto written = grant_space(
        path_, {.bytes = bytes->size(), .database_bytes = database_bytes, .min_free = min_free_});
    if (written) written = write_atomically(path_ / to_string(segment.name), *bytes, path_);
    if (!written) co_return written;
    waiting_.push_back(path_ / to_string(segment.name));
  }
  co_return Result<void>{};
}

void CaptureDirectory::forget_waiting() {
  std::error_code ignored;
  for (const auto& path : std::exchange(waiting_, {})) std::filesystem::remove(path, ignored);
}

std::vector<Chain> CaptureDirectory::read_chains() const {
  std::vector<Chain> chains;
  std::istringstream lines(read_note(path_ / kChainsFile));
  for (std::string line; std::getline(lines, line);)
    if (const auto chain = parse_chain(line)) chains.push_back(*chain);
  return chains;
}

void CaptureDirectory::write_chains(std::span<const Chain> chains) const {
  if (!lock_) return;
  std::string text;
  for (const auto& chain : chains.last(std::min(chains.size(), kMaxKeptChains)))
    text += to_string(chain) + "\n";
  // Without the file, commands ask which cluster is meant.
  std::ignore = write_atomically(path_ / kChainsFile, text, path_);
}

std::optional<Stall> CaptureDirectory::read_stall() const {
  const auto path = path_ / kStallFile;
  std::error_code missing;
  const auto written = std::filesystem::last_write_time(path, missing);
  const auto now = std::filesystem::file_time_type::clock::now();
  if (missing || now - written > std::chrono::minutes(1)) return std::nullopt;
  const auto note = read_note(path);
  // A full disk takes only an empty file.
  if (note.empty()) return Stall{"the monitor's log has the reason"};
  const auto end = note.rfind('\n');
  std::int64_t revision = 0;
  if (end == std::string::npos ||
      std::from_chars(note.data() + end + 1, note.data() + note.size(), revision).ec != std::errc())
    return Stall{note};
  return Stall{note.substr(0, end), revision};
}

std::optional<Stall> CaptureDirectory::read_unstored() const {
  if (auto stall = read_stall()) return stall;
  const auto waiting = waiting_in(path_);
  if (waiting.empty()) return std::nullopt;
  return Stall{
      "the monitor was stopped while they were waiting, and has kept them in " + path_.string(),
      waiting.back().first.last};
}

void CaptureDirectory::write_stall(const std::optional<Stall>& stall) const {
  if (!lock_) return;
  const auto path = path_ / kStallFile;
  if (!stall) {
    std::error_code ignored;
    std::filesystem::remove(path, ignored);
  } else if (const auto file = os::File::create_private(path, os::File::IfExists::kTruncate)) {
    std::ignore =
        file->write(fmt::format("{}\n{}", stall->why, stall->unstored_revision.value_or(0)));
  }
}

bool CaptureDirectory::is_asked_to_store() const {
  std::error_code ignored;
  return lock_ && std::filesystem::exists(path_ / kRequestFile, ignored);
}

void CaptureDirectory::answer() const {
  std::error_code ignored;
  std::filesystem::remove(path_ / kRequestFile, ignored);
}

bool CaptureDirectory::ask_to_store(const Job& job) {
  using namespace std::chrono_literals;
  const CaptureDirectory directory(job.options());
  std::error_code ignored;
  if (!std::filesystem::exists(directory.path_, ignored)) return false;
  if (const auto unused = WorkDirectory::claim(directory.path_); !unused || *unused) return false;
  const auto request = directory.path_ / kRequestFile;
  if (!os::File::create_private(request, os::File::IfExists::kKeep)) return false;
  const auto deadline = std::chrono::steady_clock::now() + 8s;
  while (std::filesystem::exists(request, ignored)) {
    if (job.stop() || std::chrono::steady_clock::now() > deadline) return false;
    std::this_thread::sleep_for(20ms);
  }
  return true;
}

bool CaptureDirectory::has_stopped(const Job& job) {
  const CaptureDirectory directory(job.options());
  std::error_code ignored;
  if (!std::filesystem::exists(directory.path_, ignored)) return false;
  const auto unused = WorkDirectory::claim(directory.path_);
  return unused && unused->has_value();
}

}  // namespace etcdmon::backup

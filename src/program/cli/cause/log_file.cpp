#include "cli/cause/log_file.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "async/interruptible.hpp"
#include "async/subprocess.hpp"
#include "base/shell_word.hpp"
#include "os/file.hpp"
#include "os/terminal.hpp"
#include "snapshot/files/decompress.hpp"
#include "snapshot/files/gzip.hpp"

namespace etcdmon::cli {

namespace {

using std::string_view;
using namespace std::string_view_literals;

constexpr std::size_t kPiece = std::size_t{256} << 10U;

Error unreadable(const std::string& path, string_view reason) {
  return {ErrorCode::kUnavailable, fmt::format("cannot read {}: {}", path, reason), Cause::kLocal};
}

/// Decompresses gzip files, also several in one, as log rotation appends them.
class GzippedLog {
 public:
  /// False: the data is damaged.
  bool add(string_view bytes, const OnBytes& on_bytes) {
    for (bool is_full = false; !bytes.empty() || is_full;) {
      if (inflater_.has_ended() && !bytes.empty()) inflater_.begin_next_member();
      const auto size = inflater_.read(bytes, out_);
      on_bytes(string_view(out_.data(), size));
      if (!inflater_.damage().empty()) return false;
      is_full = size == out_.size();
    }
    return true;
  }

  bool complete() const { return inflater_.has_ended(); }

 private:
  snapshot::Inflater inflater_;
  std::string out_ = std::string(kPiece, '\0');
};

struct FileFormat {
  string_view magic;
  string_view name;
  const char* program = nullptr;  ///< `program -dc` decompresses standard input to standard output
  string_view command{};          ///< otherwise: prints its text; {}: the path
  bool in_libarchive = false;     ///< our builds for Windows and macOS have only these formats

  // On Linux, libarchive may not be installed.
  bool is_built_in() const { return in_libarchive && snapshot::can_read_zstd_and_xz(); }
};

// What logs are compressed with, beside gzip, and files that are mistaken for logs.
constexpr auto kFileFormats = std::to_array<FileFormat>({
    {.magic = "\xFD"
              "7zXZ"sv,
     .name = "compressed with xz",
     .program = "xz",
     .in_libarchive = true},
    {.magic = "\x28\xB5\x2F\xFD"sv,
     .name = "compressed with zstd",
     .program = "zstd",
     .in_libarchive = true},
    {.magic = "BZh"sv, .name = "compressed with bzip2", .program = "bzip2"},
    {.magic = "\x04\x22\x4D\x18"sv, .name = "compressed with lz4", .program = "lz4"},
    {.magic = "PK\x03\x04"sv, .name = "a zip archive", .command = "unzip -p {}"},
    {.magic = "LPKSHHRH"sv, .name = "a journal", .command = "journalctl --file {} -u etcd"},
});

// nullptr: it may be a log, or is compressed with gzip.
const FileFormat* format_of(string_view begin) {
  const auto* const found = std::ranges::find_if(
      kFileFormats, [begin](const FileFormat& format) { return begin.starts_with(format.magic); });
  return found == kFileFormats.end() ? nullptr : found;
}

// A power failure leaves a few long runs of NUL in a log. Binary files have many short ones.
bool is_binary(string_view begin) {
  std::size_t text = 0;
  std::size_t control = 0;
  char previous = '\n';
  for (const char c : begin) {
    const bool is_control =
        static_cast<unsigned char>(c) < ' ' && c != '\x1b' && (c < '\b' || c > '\r');
    if (c != '\0' || previous != '\0') ++(is_control ? control : text);
    previous = c;
  }
  constexpr std::size_t kTextPerControl = 30;
  return begin.find('\0') != string_view::npos && control * kTextPerControl > text;
}

// Empty: it may be a log.
std::string why_no_text(string_view begin, const std::string& path) {
  if (const auto* const format = format_of(begin)) {
    const auto file = path == "-" ? std::string("FILE") : shell_word(path);
    const auto command = format->program != nullptr
                             ? fmt::format("{} -dc {}", format->program, file)
                             : fmt::format(fmt::runtime(format->command), file);
    return fmt::format("it is {}; run: {} | etcd-monitor explain-log -", format->name, command);
  }
  const bool utf16 = begin.starts_with("\xFF\xFE") || begin.starts_with("\xFE\xFF");
  if (!utf16 && is_binary(begin)) return "it is a binary file, not a log";
  return {};
}

class LogFile {
 public:
  LogFile(const std::string& path, const OnBytes& on_bytes) : path_(path), on_bytes_(on_bytes) {}

  Result<void> add(string_view bytes) {
    if (!begun_) {
      // After `copytruncate`, a file begins with as many NUL bytes as it had before.
      bytes.remove_prefix(std::min(bytes.size(), bytes.find_first_not_of('\0')));
      if (bytes.empty()) return {};
      begun_ = true;
      if (bytes.starts_with("\x1F\x8B")) inflater_ = std::make_unique<GzippedLog>();
      const auto reason = inflater_ ? std::string() : why_no_text(bytes.substr(0, 4096), path_);
      if (!reason.empty()) return failure(reason);
    }
    if (!inflater_)
      on_bytes_(bytes);
    else if (!inflater_->add(bytes, on_bytes_))
      return failure("the compressed data is damaged; the lines before the damage were read");
    return {};
  }

  Result<void> finish() const {
    if (!begun_) return failure("it is empty");
    if (inflater_ && !inflater_->complete())
      return failure("the compressed file is truncated; the lines up to that point were read");
    return {};
  }

  Error failure(string_view reason) const {
    return {ErrorCode::kInvalidArgument,
            fmt::format("{}: {}", path_ == "-" ? "standard input" : path_, reason), Cause::kLocal};
  }

  Error failure_of(const Error& read) const {
    if (read.code == ErrorCode::kUnavailable) return unreadable(path_, read.message);
    return failure(read.message + (begun_ ? "; the rest was not read" : ""));
  }

 private:
  const std::string& path_;
  const OnBytes& on_bytes_;
  std::unique_ptr<GzippedLog> inflater_;
  bool begun_ = false;
};

// Ends when `stop` is set. Reads `begin` first, since a pipe cannot be read again.
snapshot::ReadBytes reader_of(const os::File& file, const std::atomic<bool>& stop,
                              string_view begin = {}) {
  return [&file, &stop, begin](char* into, std::size_t size) mutable -> Result<std::size_t> {
    if (!begin.empty()) {
      const auto copied = begin.copy(into, size);
      begin.remove_prefix(copied);
      return copied;
    }
    while (!stop) {
      if (!file.wait_readable(std::chrono::milliseconds(200))) continue;
      const auto got = file.read({into, size});
      if (!got) return Error{ErrorCode::kUnavailable, got.error().message()};
      return *got;
    }
    return std::size_t{0};
  };
}

Result<void> read_directly(const os::File& file, const std::atomic<bool>& stop, LogFile& log) {
  std::string begin(kPiece, '\0');
  const auto size = reader_of(file, stop)(begin.data(), begin.size());
  if (!size) return log.failure_of(size.error());
  if (*size == 0) return log.finish();
  begin.resize(*size);
  Result<snapshot::ReadBytes> read = reader_of(file, stop, begin);
  if (const auto* const format = format_of(begin); format != nullptr && format->is_built_in())
    read = snapshot::zstd_or_xz_reader(*read);
  if (!read) return log.failure_of(read.error());
  // libarchive drops what it has decompressed for a read that fails.
  std::string piece(std::size_t{64} << 10U, '\0');
  while (!stop) {
    const auto got = (*read)(piece.data(), piece.size());
    if (!got) return log.failure_of(got.error());
    if (*got == 0) return log.finish();
    if (auto added = log.add(string_view(piece).substr(0, *got)); !added) return added;
  }
  return {};
}

Task<Result<void>> read_through(const char* program, std::string path, LogFile& log) {
  using async::Stdio;
  const auto executor = co_await asio::this_coro::executor;
  auto child =
      async::Subprocess::start(executor, {.argv = {program, "-dc"},
                                          .in = path == "-" ? Stdio::inherit() : Stdio::file(path),
                                          .out = Stdio::pipe()});
  if (!child && child.error().code == ErrorCode::kNotFound)
    co_return log.failure(fmt::format("it is compressed with {0}; install {0}", program));
  if (!child) co_return log.failure(child.error().message);
  for (;;) {
    const auto piece = co_await child->read_some(async::Subprocess::Output::kOut);
    if (!piece) co_return piece.error();
    if (piece->empty()) break;
    if (auto added = log.add(*piece); !added) co_return added;
  }
  const auto status = co_await child->wait();
  if (status.ok()) co_return log.finish();
  co_return log.failure(fmt::format("{} failed; the lines up to that point were read", program));
}

// The program that decompresses the file; nullptr: it is not needed, or `file` is a pipe,
// whose first bytes are gone.
const char* decompressor_for(const os::File& file) {
  std::array<char, 8> begin{};
  const auto* const format = format_of({begin.data(), file.read_at(0, begin).value_or(0)});
  return format == nullptr || format->is_built_in() ? nullptr : format->program;
}

}  // namespace

Result<void> read_log_file(const std::string& path, const std::atomic<bool>& stop,
                           const OnBytes& on_bytes) {
  const auto file = path == "-" ? os::File::duplicate(os::kStdin) : os::File::open(path);
  if (!file) return unreadable(path, file.error().message());
  LogFile log(path, on_bytes);
  const char* const program = decompressor_for(*file);
  if (program == nullptr) {
    auto read = read_directly(*file, stop, log);
    return stop ? Result<void>() : std::move(read);
  }
  Loop loop(1);
  const auto read =
      run_interruptible(loop, read_through(program, path, log), stop, Deadline::max());
  return read && !stop ? *read : Result<void>();
}

}  // namespace etcdmon::cli

// A tar archive (POSIX ustar) of regular files, compressed with gzip.
#include <cstdio>
#include <numeric>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "cli/monitor/bundle.hpp"
#include "os/file.hpp"

namespace etcdmon::cli {

namespace {

constexpr std::size_t kTarBlock = 512;

std::string tar_header(std::string_view name, std::size_t size, WallTime time) {
  std::string header(kTarBlock, '\0');
  const auto set = [&header](std::size_t at, std::size_t width, std::string_view text) {
    text.copy(header.data() + at, width);
  };
  const auto slash = name.rfind('/');
  set(0, 100, name.substr(slash + 1));
  set(100, 7, "0000644");
  set(108, 7, "0000000");  // owner
  set(116, 7, "0000000");  // group
  set(124, 11, fmt::format("{:011o}", size));
  set(136, 11, fmt::format("{:011o}", time.time_since_epoch() / std::chrono::seconds(1)));
  set(148, 8, "        ");  // the checksum counts itself as spaces
  set(156, 1, "0");         // a regular file
  set(257, 5, "ustar");
  set(263, 2, "00");
  if (slash != std::string_view::npos) set(345, 155, name.substr(0, slash));
  const auto sum = std::accumulate(header.begin(), header.end(), 0U,
                                   [](unsigned total, unsigned char byte) { return total + byte; });
  set(148, 7, fmt::format("{:06o}{}", sum, '\0'));
  return header;
}

Error archive_error(const std::string& path, std::error_code error) {
  return {error == std::errc::file_exists ? ErrorCode::kAlreadyExists : ErrorCode::kUnavailable,
          fmt::format("cannot write {}: {}", path, error.message()), Cause::kLocal};
}

}  // namespace

TarArchive::TarArchive(std::string path, WallTime time) : path_(std::move(path)), time_(time) {}

TarArchive::~TarArchive() {
  if (!file_.is_open()) return;
  std::ignore = file_.close();
  std::remove(path_.c_str());
}

Result<void> TarArchive::create() {
  auto file = os::File::create_private(path_, os::File::IfExists::kFail);
  if (!file) return archive_error(path_, file.error());
  file_ = *std::move(file);
  return {};
}

void TarArchive::add(std::string_view name, std::string_view content) {
  write(tar_header(name, content.size(), time_));
  write(content);
  write(std::string((kTarBlock - content.size() % kTarBlock) % kTarBlock, '\0'));
}

void TarArchive::write(std::string_view bytes, bool is_last) {
  if (error_) return;
  std::string compressed;
  is_last ? deflater_.finish(bytes, compressed) : deflater_.add(bytes, compressed);
  error_ = file_.write(compressed);
}

Result<void> TarArchive::finish() {
  write(std::string(2 * kTarBlock, '\0'), true);
  if (const auto error = file_.close(); !error_) error_ = error;
  if (!error_) return {};
  std::remove(path_.c_str());
  return archive_error(path_, error_);
}

}  // namespace etcdmon::cli

#include "backup/changes/backlog.hpp"

#include <algorithm>
#include <cstdlib>
#include <sstream>

#include <fmt/format.h>

#include "etcd/watch.hpp"

namespace etcdmon::backup {

namespace {

// etcd's default limit of a request. Only a range deletion is larger. It is the accident that the
// log is for, and reading it costs etcd less than the deletion did.
constexpr std::int64_t kLargestRequest = std::int64_t{1'536} << 10U;
// The revision and the encoding of an entry in the database.
constexpr std::int64_t kBytesPerEntry = 56;
constexpr std::int64_t kRevisionsInMean = 128;
// Far above any database, and safe to calculate with.
constexpr std::int64_t kLargestBasis = std::int64_t{1} << 44U;

}  // namespace

bool BacklogBasis::differs_from(const BacklogBasis& other) const {
  constexpr auto kTolerance = BacklogGauge::kMaxBytes / 8;
  const auto [small, large] = std::minmax(revision_bytes, other.revision_bytes);
  return member != other.member || std::abs(database_bytes - other.database_bytes) > kTolerance ||
         (large > 2 * small && large * etcd::kMaxWatchBacklog > BacklogGauge::kMaxBytes);
}

std::string to_string(const BacklogBasis& basis) {
  return fmt::format("{}:{}:{}", to_hex(basis.member), basis.database_bytes, basis.revision_bytes);
}

std::optional<BacklogBasis> parse_backlog_basis(std::string_view text) {
  std::istringstream fields{std::string(text)};
  std::string member;
  BacklogBasis basis;
  char colon = 0;
  std::getline(fields, member, ':');
  const auto id = parse_hex(member);
  if (!id || !(fields >> basis.database_bytes >> colon >> basis.revision_bytes) || colon != ':' ||
      !fields.eof())
    return std::nullopt;
  for (const auto bytes : {basis.database_bytes, basis.revision_bytes})
    if (bytes < 0 || bytes > kLargestBasis) return std::nullopt;
  basis.member = MemberId{*id};
  return basis;
}

void BacklogGauge::add(std::int64_t revision, std::size_t changes, std::size_t bytes) {
  const auto stored =
      static_cast<std::int64_t>(bytes) + kBytesPerEntry * static_cast<std::int64_t>(changes);
  unmeasured_ += stored;
  if (basis_.database_bytes > 0) basis_.database_bytes += stored;
  basis_.revision_bytes +=
      (std::min(stored, kLargestRequest) - basis_.revision_bytes) / kRevisionsInMean;
  if (ahead_ && ahead_->revision <= revision) restart(*ahead_);
}

void BacklogGauge::measure(const DatabaseSize& size, std::int64_t position) {
  unmeasured_ = 0;
  if (size.bytes == 0) return;
  if (size.revision <= position) {
    restart(size);
  } else if (!ahead_) {
    ahead_ = size;
  }
}

void BacklogGauge::restart(const DatabaseSize& size) {
  basis_.member = size.member;
  basis_.database_bytes = size.bytes;
  ahead_.reset();
}

bool BacklogGauge::is_too_large(std::int64_t revisions, const DatabaseSize& size) const {
  if (revisions > etcd::kMaxWatchBacklog) return true;
  if (revisions <= kMaxBytes / kLargestRequest) return false;
  auto growth = basis_.database_bytes == 0 ? 0 : size.bytes - basis_.database_bytes;
  // The pages of another member may be filled less.
  if (size.member != basis_.member) growth -= basis_.database_bytes / 4;
  return std::max(growth, revisions * basis_.revision_bytes) > kMaxBytes;
}

}  // namespace etcdmon::backup

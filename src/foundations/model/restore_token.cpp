#include "model/restore_token.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <vector>

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/digest.hpp"

namespace etcdmon::model {

namespace {

// The first eight bytes of the SHA-1, in big-endian order.
template <class Id>
std::optional<Id> id_from_hash_of(std::string_view bytes) {
  const auto hash = sha1(bytes);
  if (!hash) return std::nullopt;
  std::uint64_t value = 0;
  for (const char byte : std::string_view(*hash).substr(0, 8))
    value = value << 8U | static_cast<unsigned char>(byte);
  return Id{value};
}

}  // namespace

std::string restore_token(WallTime planned_at) {
  const auto time =
      std::chrono::system_clock::to_time_t(std::chrono::floor<std::chrono::seconds>(planned_at));
  return fmt::format("restored-{:%Y%m%dT%H%M%SZ}", fmt::gmtime(time));
}

std::optional<MemberId> initial_member_id(const MemberEntry& member, std::string_view token) {
  std::vector<std::string> urls(member.peer_urls.begin(), member.peer_urls.end());
  std::ranges::sort(urls);
  return id_from_hash_of<MemberId>(fmt::format("{}{}", fmt::join(urls, ""), token));
}

std::optional<ClusterId> initial_cluster_id(std::span<const MemberId> members) {
  std::vector<std::uint64_t> ids;
  for (const auto member : members) ids.push_back(member.value);
  std::ranges::sort(ids);
  std::string bytes;
  for (const auto id : ids)
    for (int shift = 56; shift >= 0; shift -= 8) bytes += static_cast<char>(id >> shift);
  return id_from_hash_of<ClusterId>(bytes);
}

std::optional<WallTime> restore_planned_at(const MemberEntry& member, WallTime now) {
  using namespace std::chrono_literals;
  // The plan may have been made on a machine whose clock is ahead.
  for (WallTime time = now + 5min; time > now - 6h; time -= 1s)
    if (initial_member_id(member, restore_token(time)) == member.id)
      return std::chrono::floor<std::chrono::seconds>(time);
  return std::nullopt;
}

}  // namespace etcdmon::model

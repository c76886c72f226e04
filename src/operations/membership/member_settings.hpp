// membership/member_settings.hpp: reads the flags and the v2 data of a running member.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "async/task.hpp"
#include "membership/upgrade.hpp"
#include "net/resolver.hpp"
#include "net/tls.hpp"

namespace etcdmon::membership {

struct MemberAddress {
  std::string name{};
  std::string url{};  ///< of its client port, with scheme
  std::shared_ptr<net::TlsContext> tls{};
};

/// Two GET requests, which read no data of v3: /debug/vars has the command line, /v2/keys the top
/// level of the v2 store. What cannot be read is nullopt.
Task<MemberSettings> read_member_settings(net::Resolver& resolver, MemberAddress member,
                                          Deadline deadline);

/// What a member serves from its v2 store, which is not part of a snapshot.
enum class V2Store : std::uint8_t {
  kUnknown,
  kNotServed,  ///< the v2 API is disabled, or keeps its keys in the v3 database
  kEmpty,
  kHasData,
};
/// One GET request for the top level of the store, and a second one if the v2 API is enabled.
/// Neither involves raft.
Task<V2Store> read_v2_store(net::Resolver& resolver, MemberAddress member, Deadline deadline);
/// Judges the answer of /v2/keys.
V2Store v2_store_of(int status, std::string_view body);

/// The flags in a /debug/vars page, as in "name=m1"; nullopt: it has no command line.
std::optional<std::vector<std::string>> parse_flags(std::string_view debug_vars);
/// The number of keys and directories in the answer of /v2/keys; nullopt: it is no such answer.
std::optional<std::size_t> count_v2_keys(std::string_view answer);

}  // namespace etcdmon::membership

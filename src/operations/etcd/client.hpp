// etcd/client.hpp: the calls that observe one etcd member.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/ids.hpp"
#include "base/secret.hpp"
#include "etcd/errors.hpp"
#include "model/member.hpp"
#include "model/observation.hpp"
#include "rpc/connection.hpp"

namespace etcdmon::etcd {

/// The header of every etcd response.
struct Header {
  ClusterId cluster_id;
  MemberId member_id;
  std::int64_t revision = 0;
  std::uint64_t raft_term = 0;
};

struct MemberListReply {
  Header header;
  std::vector<model::MemberEntry> members;  ///< sorted by id
};
struct AlarmReply {
  Header header;
  std::vector<model::AlarmEntry> alarms;
};
enum class Consistency : std::uint8_t { kLinearizable, kSerializable };
struct HashKvReply {
  Header header;
  std::uint32_t hash = 0;
  std::int64_t compact_revision = 0;
  std::int64_t hash_revision = 0;  ///< 3.6+; otherwise 0
};

struct Credentials {
  std::string user;
  Secret password;
};

/// The auth token of a cluster, shared by the clients of all its members, because each login is a
/// raft proposal. Logs in again when a member rejects the token, or answers only without it;
/// after a rejected login it waits at least 30 s.
///
/// Threads: the loop only.
class TokenSource;
std::shared_ptr<TokenSource> make_token_source(Credentials credentials);
/// The server's message if the error is that of a failed login, otherwise nullopt. A view into
/// `error`.
std::optional<std::string_view> login_failure(const Error& error);
/// The error of the last login, if it failed.
std::optional<Error> last_login_error(const TokenSource& tokens);
/// The members that have needed a token of their own.
std::vector<model::TokenRejection> token_rejections(const TokenSource& tokens);

/// Calls to the member at one endpoint. Errors keep the gRPC status code; use is_not_authorised()
/// to recognise missing permissions. `Kv(client)` reads and writes keys at this member.
///
/// Threads:  the loop only.
/// Lifetime: the connection must outlive it.
class Client {
 public:
  Client(rpc::Connection& connection, std::shared_ptr<TokenSource> tokens);
  ~Client();
  Client(Client&&) noexcept;

  /// An auth token for calls that are not made by this client. `rejected` is the token that etcd
  /// no longer accepts, or empty. Returns an empty token if authentication is disabled.
  Task<Result<std::string>> token(std::string rejected, Deadline deadline);
  Task<Result<model::StatusSample>> status(Deadline deadline);
  /// kLinearizable reads through the quorum (3.5+; a 3.4 member always returns its local view).
  Task<Result<MemberListReply>> member_list(Consistency consistency, Deadline deadline);
  /// A raft proposal, although it only reads: call it rarely.
  Task<Result<AlarmReply>> alarm_list(Deadline deadline);
  /// Measures a write without touching a key: an empty Txn inside a Txn, which is not read-only for
  /// etcd. Costs a raft proposal and an fsync, and needs no permission.
  Task<Result<Header>> empty_write(Deadline deadline);
  /// Measures a write without changing data: a Txn with a Put whose compare always fails, which
  /// costs a raft proposal and an fsync but creates neither a key nor a revision.
  Task<Result<Header>> write_probe(std::string key, Deadline deadline);
  /// Expensive: scans all keys while it holds the backend's read lock.
  Task<Result<HashKvReply>> hash_kv(std::int64_t revision, Deadline deadline);

 private:
  friend class Kv;

  rpc::Connection* connection_;
  std::shared_ptr<TokenSource> tokens_;
};

}  // namespace etcdmon::etcd

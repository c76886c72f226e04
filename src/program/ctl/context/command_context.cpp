#include "ctl/context/command_context.hpp"

#include <utility>

#include "ctl/command_line/command_table.hpp"
#include "etcd/defragmentation.hpp"
#include "etcd/membership.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

// Limits how long a command takes to end after Ctrl-C. A lease that is not revoked expires.
constexpr std::chrono::seconds kCloseTimeout{3};

std::string global_flags_of(const FlagValues& flags) {
  std::string out;
  for (const auto& flag : global_flags()) (out += flags.text(flag.name)) += '\0';
  return out;
}

}  // namespace

CommandContext::CommandContext(Executor executor, net::Resolver& resolver, const FlagValues& flags,
                               Terminal& terminal, KeptConnection* kept)
    : executor_(executor), resolver_(resolver), flags_(flags), terminal_(terminal), kept_(kept) {}

CommandContext::~CommandContext() = default;

Task<Result<void>> CommandContext::open() {
  if (flags_.on("debug"))
    logger_ = Logger(log::stderr_sink(log::Level::kDebug, log::Format::kConsole));
  if (kept_ != nullptr && kept_->fits(global_flags_of(flags_))) {
    target_ = kept_->target;
    cluster_ = std::move(kept_->cluster);
    co_return Result<void>{};
  }
  if (kept_ != nullptr && kept_->cluster) {
    const auto old = std::move(kept_->cluster);
    co_await old->close();
  }
  auto target = co_await read_connection_flags(flags_, resolver_, terminal_);
  if (!target) co_return std::move(target).error();
  target_ = *std::move(target);
  auto options = target_.options;
  options.endpoints = target_.endpoints;
  cluster_ = std::make_unique<etcd::ClusterConnection>(executor_, resolver_, options, logger_);
  co_return Result<void>{};
}

Task<> CommandContext::close() {
  const auto deadline = std::chrono::steady_clock::now() + kCloseTimeout;
  if (side_tasks_) co_await side_tasks_->close();
  if (lease_) co_await lease_->close(deadline);
  if (keep_alive_) co_await keep_alive_->close();
  if (files_) co_await files_->close(deadline);
  for (const auto& connection : other_connections_) co_await connection->close();
  if (!cluster_) co_return;
  if (kept_ == nullptr || signal_ != 0) {
    co_await cluster_->close();
  } else {
    *kept_ = {global_flags_of(flags_), target_, std::move(cluster_),
              std::chrono::steady_clock::now()};
  }
}

Deadline CommandContext::long_deadline() const {
  if (timeout_was_given()) return deadline();
  return std::chrono::steady_clock::now() + etcd::kMaxDefragmentation;
}

etcd::LeaseSession& CommandContext::lease() {
  if (!lease_) lease_.emplace(executor_, *cluster_);
  return *lease_;
}

etcd::LeaseKeepAlive& CommandContext::keep_alive() {
  if (!keep_alive_) keep_alive_.emplace(executor_, *cluster_);
  return *keep_alive_;
}

async::TaskScope& CommandContext::side_tasks() {
  if (!side_tasks_) side_tasks_.emplace(executor_, Logger{});
  return *side_tasks_;
}

async::BlockingPool& CommandContext::files() {
  if (!files_) files_.emplace(async::BlockingPool::Options{.name = "files", .threads = 1});
  return *files_;
}

etcd::ClusterConnection& CommandContext::connect(const etcd::ClusterConnectionOptions& options) {
  other_connections_.push_back(
      std::make_unique<etcd::ClusterConnection>(executor_, resolver_, options, logger_));
  return *other_connections_.back();
}

Result<NamedConnection> CommandContext::connect_to(std::string_view name) {
  auto endpoint = parse_endpoint(name, flags_);
  if (!endpoint) return std::move(endpoint).error();
  if (endpoint->tls && !target_.options.tls) {
    ETCDMON_TRY(target_.options.tls, make_tls_context(flags_));
  }
  auto options = target_.options;
  options.endpoints.push_back(*std::move(endpoint));
  return NamedConnection{std::string(name), &connect(options)};
}

Result<etcd::ClusterConnection*> CommandContext::connect_to_member(std::string_view url) {
  if (const auto known = member_connections_.find(url); known != member_connections_.end())
    return known->second;
  ETCDMON_TRY(const auto made, connect_to(url));
  member_connections_.emplace(url, made.connection);
  return made.connection;
}

Task<Result<std::vector<NamedConnection>>> CommandContext::connect_to_each(bool whole_cluster) {
  auto names = target_.names;
  if (whole_cluster) {
    etcd::Membership membership(*cluster_);
    auto members = co_await membership.list(etcd::Consistency::kLinearizable, deadline());
    if (!members) {
      co_return with_context(std::move(members).error(),
                             "failed to fetch endpoints from etcd cluster member list");
    }
    names.clear();
    for (const auto& member : members->members())
      names.insert(names.end(), member.client_urls().begin(), member.client_urls().end());
  } else if (names.size() > 1 && !target_.credentials.user.empty()) {
    // All connections wait for one login, so it must happen at a member that responds. If none
    // does, each of them reports its own error.
    etcd::Membership membership(*cluster_);
    static_cast<void>(co_await membership.list(etcd::Consistency::kSerializable, deadline()));
  }
  std::vector<NamedConnection> connections;
  for (const auto& name : names) {
    auto connection = connect_to(name);
    if (!connection) co_return std::move(connection).error();
    connections.push_back(*std::move(connection));
  }
  co_return std::move(connections);
}

Task<Result<etcd::ClusterConnection*>> CommandContext::connect_to_destination(
    const Request& request) {
  auto options = co_await read_destination_flags(request, target_.options, terminal_);
  if (!options) co_return std::move(options).error();
  co_return &connect(*options);
}

}  // namespace etcdmon::ctl

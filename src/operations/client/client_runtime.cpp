#include "client/client_runtime.hpp"

#include <limits>
#include <utility>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>

#include "client/errors.hpp"
#include "net/tls.hpp"
#include "os/signals.hpp"

namespace etcdmon::client {

namespace {

/// The runtime whose callback runs in this thread.
thread_local const ClientRuntime* calling_back = nullptr;

net::TlsOptions tls_options(const Config& config) {
  return {.ca_file = config.ca_file,
          .cert_file = config.cert_file,
          .key_file = config.key_file,
          .server_name = config.server_name,
          .insecure_skip_verify = config.insecure_skip_tls_verify};
}

bool wants_tls(const Config& config) {
  return !config.ca_file.empty() || !config.cert_file.empty() || !config.server_name.empty() ||
         config.insecure_skip_tls_verify;
}

}  // namespace

std::shared_ptr<ClientRuntime> ClientRuntime::start(Config config) {
  return {new ClientRuntime(std::move(config)), &ClientRuntime::stop};
}

ClientRuntime::ClientRuntime(Config config)
    : config_(std::move(config)), config_error_(configure()) {
  thread_ = std::thread([this] {
    run();
    if (deletes_itself_) delete this;
  });
}

void ClientRuntime::stop(ClientRuntime* runtime) {
  // A callback that releases the last pointer cannot wait for its own thread.
  const bool in_callback = runtime->is_loop_thread() || calling_back == runtime;
  runtime->deletes_itself_ = in_callback;
  if (in_callback) runtime->thread_.detach();
  asio::post(runtime->loop_, [runtime] { runtime->stopper_.spawn("stop", runtime->stop_all()); });
  if (in_callback) return;
  // The loop must exist until post() has returned, so its thread does not delete the runtime.
  runtime->thread_.join();
  delete runtime;
}

std::optional<Error> ClientRuntime::configure() {
  const auto invalid = [](std::string message) {
    return Error{ErrorCode::kInvalidArgument, std::move(message)};
  };
  if (config_.endpoints.empty()) return invalid("Config::endpoints is empty");
  if (!config_.token.empty() && !config_.user.empty())
    return invalid("Config has a user and a token; only one of them can be used");
  if (!config_.password.empty() && config_.user.empty())
    return invalid("Config has a password, but no user");
  auto tls = net::TlsContext::client(tls_options(config_));
  if (!tls) return to_error(tls.error(), CallKind::kRead);
  options_.tls = *std::move(tls);
  options_.dial_timeout = config_.dial_timeout;
  if (!config_.user.empty())
    options_.tokens = etcd::make_token_source({config_.user, Secret(config_.password)});
  if (!config_.token.empty())
    options_.tokens = etcd::make_fixed_token_source(Secret(config_.token));
  auto options = options_;
  for (const auto& text : config_.endpoints) {
    auto endpoint = parse(text);
    if (!endpoint) return endpoint.error();
    options.endpoints.push_back(*std::move(endpoint));
  }
  cluster_ = std::make_unique<etcd::ClusterConnection>(executor(), resolver_, options, Logger{});
  return std::nullopt;
}

Result<net::Endpoint> ClientRuntime::parse(const std::string& endpoint) const {
  auto parsed = net::parse_endpoint(endpoint);
  if (!parsed) return to_error(parsed.error(), CallKind::kRead);
  if (!parsed->scheme_given) parsed->tls = wants_tls(config_);
  return *std::move(parsed);
}

Result<etcd::ClusterConnection*> ClientRuntime::member(const std::string& endpoint) {
  const auto known = members_.find(endpoint);
  if (known != members_.end()) return known->second.get();
  auto parsed = parse(endpoint);
  if (!parsed) return parsed.error();
  auto options = options_;
  options.endpoints = {*std::move(parsed)};
  auto& connection = members_[endpoint];
  connection = std::make_unique<etcd::ClusterConnection>(executor(), resolver_, options, Logger{});
  return connection.get();
}

async::BlockingPool& ClientRuntime::files() {
  if (!files_) files_.emplace(async::BlockingPool::Options{.name = "etcd-files", .threads = 1});
  return *files_;
}

void ClientRuntime::finish(Task<> work) {
  ++finishing_;
  asio::co_spawn(loop_, std::move(work), [this](const std::exception_ptr& /*bug*/) {
    if (--finishing_ == 0) finished_.set();
  });
}

void ClientRuntime::run_callback(std::function<void()> callback) {
  if (config_.run_callback) {
    config_.run_callback(std::move(callback));
  } else {
    finish(run_in_callback_thread(std::move(callback)));
  }
}

Task<> ClientRuntime::run_in_callback_thread(std::function<void()> callback) {
  if (!callbacks_) {
    callbacks_.emplace(async::BlockingPool::Options{
        .name = "etcd-callbacks", .threads = 1, .queue = std::numeric_limits<std::size_t>::max()});
  }
  auto job = [this, callback = std::move(callback)]() mutable noexcept {
    calling_back = this;
    callback();
    // What it holds can be the last copy of the client.
    callback = nullptr;
    calling_back = nullptr;
  };
  const auto ran = co_await callbacks_->run(std::move(job));
  (void)ran;
}

void ClientRuntime::run() {
  // Signals are handled by the threads of the program.
  const os::SignalsBlocked blocked;
  const auto guard = asio::make_work_guard(loop_);
  loop_.run();
  // Runs the handlers that stop_all() left, including its own completion.
  loop_.restart();
  loop_.poll();
}

Task<> ClientRuntime::stop_all() {
  co_await calls_.close();
  while (finishing_ > 0) {
    finished_.reset();
    co_await finished_.wait();
  }
  for (const auto& [endpoint, connection] : members_) co_await connection->close();
  if (cluster_) co_await cluster_->close();
  if (files_) co_await files_->close(Deadline::max());
  if (callbacks_) co_await callbacks_->close(Deadline::max());
  loop_.stop();
}

}  // namespace etcdmon::client

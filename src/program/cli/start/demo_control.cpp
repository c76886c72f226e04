// Both ends of the socket through which `demo kill` and the others reach a running demo.
#include <algorithm>
#include <deque>
#include <filesystem>
#include <fstream>
#include <set>
#include <utility>

#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/write.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "async/run_on.hpp"
#include "async/timeout.hpp"
#include "base/printable_text.hpp"
#include "cli/start/demo.hpp"
#include "launcher/scratch_dir.hpp"
#include "os/file.hpp"
#include "os/permissions.hpp"

namespace etcdmon::cli {

namespace {

using ControlProtocol = asio::local::stream_protocol;
using ControlSocket = asio::basic_stream_socket<ControlProtocol, Executor>;
using ControlAcceptor = asio::basic_socket_acceptor<ControlProtocol, Executor>;
using nlohmann::json;

// The port of the API follows.
constexpr std::string_view kControlSocketPrefix = "control-";
constexpr std::size_t kMaxControlMessage = 16U << 20U;

Deadline seconds_from_now(int seconds) {
  return std::chrono::steady_clock::now() + std::chrono::seconds(seconds);
}

// The address of a socket has at most 107 bytes, and TMPDIR may be longer.
template <class Use>
void with_short_address(const std::filesystem::path& socket, const Use& use) {
  const auto folder = os::File::open(socket.parent_path());
  const auto path = folder ? os::descriptor_path(*folder) : "";
  use(ControlProtocol::endpoint((path.empty() ? socket : path / socket.filename()).string()));
}

// A message ends when its sender shuts down its side.
Task<json> receive_control_message(ControlSocket& socket) {
  std::string text;
  boost::system::error_code end;
  co_await asio::async_read(socket, asio::dynamic_buffer(text, kMaxControlMessage),
                            asio::redirect_error(use_task, end));
  co_return json::parse(text, nullptr, false);
}

Task<bool> send_control_message(ControlSocket& socket, json message) {
  const auto text = message.dump(-1, ' ', false, json::error_handler_t::replace);
  boost::system::error_code error;
  co_await asio::async_write(socket, asio::buffer(text), asio::redirect_error(use_task, error));
  if (!error) socket.shutdown(ControlSocket::shutdown_send, error);
  co_return !error;
}

std::string last_lines_of(const std::string& file, std::size_t count) {
  std::ifstream in(file);
  std::deque<std::string> lines;
  for (std::string line; std::getline(in, line);) {
    lines.push_back(line + "\n");
    if (lines.size() > count) lines.pop_front();
  }
  return fmt::format("{}", fmt::join(lines, ""));
}

/// Answers one request at a time, so that two of them never change a member at once.
class DemoControl {
 public:
  DemoControl(launcher::LocalEtcd& etcd, std::string monitor_url)
      : etcd_(&etcd), monitor_url_(std::move(monitor_url)) {}

  Task<> answer(ControlSocket& client) {
    const auto request =
        co_await async::with_deadline(receive_control_message(client), seconds_from_now(5));
    if (!request || !request->is_object()) co_return;
    const auto text = co_await perform(*request);
    json reply{
        {"directory", etcd_->directory()}, {"monitor_url", monitor_url_},
        {"endpoints", etcd_->endpoints()}, {"text", text ? *text : text.error().message},
        {"note", note_for(*request)},      {"code", text ? ErrorCode::kOk : text.error().code}};
    auto sending = send_control_message(client, std::move(reply));
    (void)co_await async::with_deadline(std::move(sending), seconds_from_now(5));
  }

 private:
  Task<Result<std::string>> perform(const json& request) {
    const std::string action = request.value("action", "");
    if (action == "describe") co_return std::string();
    const auto member = find(request.value("member", ""));
    if (!member) co_return member.error();
    if (action == "start") co_return co_await start(*member);
    if (action == "kill") co_return co_await kill(*member);
    if (action == "misconfigure") co_return co_await misconfigure(*member);
    if (action == "hang") co_return hang(*member);
    co_return last_lines_of(etcd_->member(*member).log_file,
                            request.value("lines", std::size_t{0}));
  }

  Result<std::size_t> find(const std::string& name) const {
    std::vector<std::string> names;
    for (std::size_t i = 0; i < etcd_->size(); ++i) {
      if (name_of(i) == name) return i;
      names.push_back(name_of(i));
    }
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("unknown member \"{}\"; the members are {}", printable_line(name),
                             fmt::join(names, ", "))};
  }

  Task<Result<std::string>> start(std::size_t i) {
    const bool was_hung = hung_.erase(i) > 0;
    if (etcd_->running(i)) {
      if (const auto resumed = etcd_->cont(i); !resumed) co_return resumed.error();
      co_return fmt::format("{} {}.\n", name_of(i), was_hung ? "was resumed" : "is running");
    }
    if (const auto launched = etcd_->launch(i); !launched) co_return launched.error();
    const auto ready = co_await etcd_->ready(i, seconds_from_now(5));
    if (ready) co_return fmt::format("{} was started and has joined the cluster.\n", name_of(i));
    if (ready.error().code != ErrorCode::kDeadlineExceeded) co_return ready.error();
    co_return fmt::format("{} was started. It will join when the cluster has a quorum.\n",
                          name_of(i));
  }

  Task<Result<std::string>> kill(std::size_t i) {
    hung_.erase(i);
    co_await etcd_->kill(i);
    co_return fmt::format("{0} was killed. To start it: etcd-monitor demo start {0}\n", name_of(i));
  }

  // Only this start has the wrong value, so that `demo start` stands for the fix.
  Task<Result<std::string>> misconfigure(std::size_t i) {
    hung_.erase(i);
    co_await etcd_->kill(i);
    etcd_->set_flag(i, "election-timeout", "200");
    const auto launched = etcd_->launch(i);
    etcd_->set_flag(i, "election-timeout",
                    fmt::to_string(launcher::LocalEtcd::Options().election.count()));
    if (!launched) co_return launched.error();
    (void)co_await etcd_->ready(i, seconds_from_now(5));
    co_return fmt::format(
        "{} was restarted with a wrong setting. To find it: etcd-monitor check --hosts\n",
        name_of(i));
  }

  Result<std::string> hang(std::size_t i) {
    if (!etcd_->running(i))
      return Error{ErrorCode::kFailedPrecondition, name_of(i) + " is not running"};
    if (const auto stopped = etcd_->stop(i); !stopped) return stopped.error();
    hung_.insert(i);
    return describe_hang(i);
  }

  // A suspended process cannot log why it is silent.
  std::string note_for(const json& request) const {
    const auto member = find(request.value("member", ""));
    const bool is_log = request.value("action", "") == "log";
    return is_log && member && hung_.contains(*member) ? describe_hang(*member) : "";
  }

  std::string describe_hang(std::size_t i) const {
    return fmt::format("{0} is suspended. To resume it: etcd-monitor demo start {0}\n", name_of(i));
  }
  const std::string& name_of(std::size_t i) const { return etcd_->member(i).name; }

  launcher::LocalEtcd* etcd_;
  std::string monitor_url_;
  std::set<std::size_t> hung_;
};

Task<> serve_demo_requests(ControlAcceptor acceptor, DemoControl control) {
  while (true) {
    ControlSocket client(acceptor.get_executor());
    co_await acceptor.async_accept(client, use_task);
    co_await control.answer(client);
  }
}

struct FoundDemo {
  std::string api_port;
  ControlSocket socket;
};

// Folders of other users are ignored, since the reply names files and addresses that commands use.
// The socket of a demo that was killed refuses the connection.
std::vector<FoundDemo> connect_to_demos(Executor executor) {
  namespace fs = std::filesystem;
  std::vector<FoundDemo> found;
  std::error_code ignored;
  for (const auto& folder : launcher::ScratchDir::list(fs::temp_directory_path(ignored))) {
    if (os::belongs_to_other_user(folder)) continue;
    for (const auto& file : fs::directory_iterator(folder, ignored)) {
      const auto name = file.path().filename().string();
      if (!name.starts_with(kControlSocketPrefix)) continue;
      ControlSocket socket(executor);
      boost::system::error_code refused;
      with_short_address(file, [&](const auto& address) { socket.connect(address, refused); });
      if (!refused) found.push_back({name.substr(kControlSocketPrefix.size()), std::move(socket)});
    }
  }
  return found;
}

Task<json> exchange_with_demo(ControlSocket& socket, json request) {
  (void)co_await send_control_message(socket, std::move(request));
  co_return co_await receive_control_message(socket);
}

}  // namespace

Result<Task<>> listen_for_demo_requests(Executor executor, launcher::LocalEtcd& etcd,
                                        std::string monitor_url) {
  const auto path = fmt::format("{}/{}{}", etcd.directory(), kControlSocketPrefix,
                                monitor_url.substr(monitor_url.rfind(':') + 1));
  ControlAcceptor acceptor(executor);
  boost::system::error_code error;
  acceptor.open(ControlProtocol(), error);
  if (!error) with_short_address(path, [&](const auto& address) { acceptor.bind(address, error); });
  if (!error) acceptor.listen(ControlAcceptor::max_listen_connections, error);
  if (error) {
    return Error{ErrorCode::kUnavailable,
                 fmt::format("cannot listen on {}: {}", path, error.message()), Cause::kLocal};
  }
  return serve_demo_requests(std::move(acceptor), DemoControl(etcd, std::move(monitor_url)));
}

Result<DemoReply> ask_demo(const DemoRequest& request, std::optional<std::uint16_t> api_port) {
  Loop loop(1);
  auto demos = connect_to_demos(loop.get_executor());
  const auto port = api_port ? std::to_string(*api_port) : std::string();
  std::erase_if(demos, [&](const FoundDemo& demo) { return api_port && demo.api_port != port; });
  if (demos.empty()) {
    return Error{ErrorCode::kNotFound,
                 fmt::format("no demo is running{}; start one with `etcd-monitor demo`",
                             api_port ? " with --api-port=" + port : "")};
  }
  if (demos.size() > 1) {
    std::vector<std::string> flags;
    flags.reserve(demos.size());
    for (const auto& demo : demos) flags.push_back("--api-port=" + demo.api_port);
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("several demos are running; add {}", fmt::join(flags, " or "))};
  }
  auto exchange = exchange_with_demo(
      demos.front().socket,
      {{"action", request.action}, {"member", request.member}, {"lines", request.lines}});
  const auto reply = run_on(loop, async::with_deadline(std::move(exchange), seconds_from_now(30)));
  if (!reply || !reply->is_object())
    return Error{ErrorCode::kUnavailable, "the demo is not responding"};
  const std::string text = reply->value("text", "");
  if (const auto code = reply->value("code", ErrorCode::kOk); code != ErrorCode::kOk)
    return Error{code, text};
  return DemoReply{.text = text,
                   .note = reply->value("note", ""),
                   .directory = reply->value("directory", ""),
                   .monitor_url = reply->value("monitor_url", ""),
                   .endpoints = reply->value("endpoints", std::vector<std::string>())};
}

}  // namespace etcdmon::cli

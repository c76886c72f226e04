#include "launcher/etcdctl.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "async/subprocess.hpp"
#include "base/split.hpp"
#include "base/trim.hpp"

namespace etcdmon::launcher {

namespace {

using namespace std::chrono_literals;

bool contains_any(std::string_view message, std::initializer_list<std::string_view> texts) {
  return std::ranges::any_of(
      texts, [message](std::string_view text) { return message.find(text) != std::string::npos; });
}

}  // namespace

Result<std::vector<ListedMember>> read_member_list(std::string_view text) {
  std::vector<ListedMember> result;
  for (const auto& line : split_at<std::string>(text, "\n")) {
    if (line.empty()) continue;
    const auto fields = split_at<std::string>(line, ", ");
    const auto id = parse_hex(fields[0]);
    if (fields.size() != 6 || !id) {
      return Error{ErrorCode::kInternal, fmt::format("not a row of a member list: {}", line)};
    }
    result.push_back({.id = MemberId{*id},
                      .started = fields[1] == "started",
                      .name = fields[2],
                      .peer_url = fields[3],
                      .client_url = fields[4],
                      .learner = fields[5] == "true"});
  }
  return result;
}

Result<bool> read_leadership(std::string_view status) {
  using nlohmann::json;
  try {
    const auto member = json::parse(status).at(0).at("Status");
    // A member that knows no leader leaves the field out.
    return member.value("leader", std::uint64_t{0}) == member.at("header").at("member_id");
  } catch (const json::exception&) {
    return Error{ErrorCode::kInternal, fmt::format("not an endpoint status: {}", status)};
  }
}

void Etcdctl::log_in(std::string user, Secret password) {
  user_ = std::move(user);
  password_ = std::move(password);
}

Task<Result<std::string>> Etcdctl::run(std::vector<std::string> endpoints,
                                       std::vector<std::string> args, std::string input,
                                       Deadline deadline) {
  const std::string doing = args.empty() ? std::string() : args.front();
  async::Subprocess::Options options;
  options.argv = options_.command;
  options.argv.push_back(options_.program);
  options.argv.push_back(fmt::format("--endpoints={}", fmt::join(endpoints, ",")));
  if (!options_.ca.empty()) options.argv.push_back("--cacert=" + options_.ca);
  if (!options_.cert.empty()) {
    options.argv.push_back("--cert=" + options_.cert);
    options.argv.push_back("--key=" + options_.key);
  }
  for (auto& arg : args) options.argv.push_back(std::move(arg));
  options.unset = {"ETCDCTL_*", "http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY"};
  options.environment = {{"ETCDCTL_API", "3"}};
  // Not passed as a flag, because every user of the machine can read flags.
  if (!user_.empty()) {
    options.environment.emplace_back("ETCDCTL_USER", user_ + ":" + password_.reveal());
  }
  auto output = co_await async::capture(std::move(options), std::move(input), deadline);
  if (!output) co_return output.error();
  if (output->status.ok()) co_return std::move(output->out);
  co_return Error{ErrorCode::kUnknown, fmt::format("etcdctl {}: {}: {}", doing,
                                                   to_string(output->status), trim(output->err))};
}

Task<Result<void>> Etcdctl::retry(std::vector<std::string> endpoints, std::vector<std::string> args,
                                  std::string retryable_error, Deadline deadline) {
  bool maybe_done = false;
  for (;;) {
    const auto output = co_await run(endpoints, args, "", deadline);
    if (output) co_return Result<void>{};
    const std::string& message = output.error().message;
    // What timed out in an election may have been done all the same.
    if (maybe_done && contains_any(message, {"already exist", "not found", "can only promote"})) {
      co_return Result<void>{};
    }
    const bool electing = contains_any(
        message, {"request timed out", "deadline exceeded", "no leader", "leader changed"});
    maybe_done |= electing;
    const bool again = electing || message.find(retryable_error) != std::string::npos;
    if (!again || std::chrono::steady_clock::now() + 100ms > deadline) co_return output.error();
    co_await async::sleep_for(100ms);
  }
}

Task<Result<std::vector<ListedMember>>> Etcdctl::member_list(std::vector<std::string> endpoints,
                                                             Deadline deadline) {
  std::vector<std::string> args{"member", "list"};
  const auto output = co_await run(std::move(endpoints), std::move(args), "", deadline);
  if (!output) co_return output.error();
  co_return read_member_list(*output);
}

Task<Result<bool>> Etcdctl::leads(std::string endpoint, Deadline deadline) {
  std::vector<std::string> endpoints{std::move(endpoint)};
  std::vector<std::string> args{"endpoint", "status", "--write-out=json", "--command-timeout=1s"};
  const auto output = co_await run(std::move(endpoints), std::move(args), "", deadline);
  if (!output) co_return output.error();
  co_return read_leadership(*output);
}

}  // namespace etcdmon::launcher

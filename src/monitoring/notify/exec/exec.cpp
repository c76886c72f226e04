#include "notify/exec/exec.hpp"

#include <utility>

#include <fmt/format.h>

#include "async/subprocess.hpp"
#include "notify/text.hpp"
#include "notify/webhook/webhook.hpp"

namespace etcdmon::notify {

namespace {

constexpr int kExecDataError = 65;  // EX_DATAERR of sysexits.h

config::ValueError exec_command_error(const Secret& word) {
  return word.empty() ? config::ValueError("must not be empty") : std::nullopt;
}

// The first word may be a whole command line with its token, unless it has been started.
Outcome outcome_of_failure(Error error, const std::string& program) {
  constexpr std::string_view kProgram = "the program in the first entry of `command`";
  // lint: allow(message-search): it masks a secret, and does not branch on the cause
  const auto at = error.message.rfind(program + ": ");
  if (error.code != ErrorCode::kDeadlineExceeded && at != std::string::npos)
    error.message.replace(at, program.size(), kProgram);
  return outcome_of_error(error);
}

class Exec final : public Channel {
 public:
  Exec(ExecOptions options, const ChannelDependencies& dependencies)
      : options_(std::move(options)), dependencies_(dependencies) {}

  Task<Outcome> send(model::Notification notification, Deadline deadline) override {
    async::Subprocess::Options program;
    for (const auto& word : options_.command) program.argv.push_back(word.reveal());
    // These may hold the monitor's secrets.
    program.unset = {"ETCD_MONITOR_*"};
    program.environment = {{"ETCDMON_STATUS", std::string(name_of(notification.status))},
                           {"ETCDMON_DEDUP_KEY", notification.dedup_key}};
    auto input = webhook_body(notification, dependencies_.external_url) + "\n";
    const auto ran = co_await async::capture(std::move(program), std::move(input), deadline);
    if (!ran) co_return outcome_of_failure(ran.error(), options_.command.front().reveal());
    Outcome outcome{.status = ran->status.code};
    if (ran->status.ok()) co_return outcome;
    outcome.kind =
        ran->status.code == kExecDataError ? Outcome::Kind::kRejected : Outcome::Kind::kRetry;
    outcome.why = fmt::format("{}: {}", options_.command.front().reveal(), to_string(ran->status));
    outcome.answer = ran->err;
    co_return outcome;
  }

 private:
  ExecOptions options_;
  ChannelDependencies dependencies_;
};

}  // namespace

const config::Schema& ExecOptions::schema() {
  using T = ExecOptions;
  using config::field;
  static const auto kSchema = channel_schema<T>(
      "Run a program for each notification, with the JSON of the webhook channel on its standard "
      "input.",
      {field("command", &T::command,
             "The program and its arguments. They are not passed to a shell.")
           .rule(exec_command_error)});
  return kSchema;
}

std::vector<config::ValidationError> ExecOptions::check() const {
  return check_required(enabled, {{"command", command.empty()}});
}

std::unique_ptr<Channel> make_exec(const ExecOptions& options,
                                   const ChannelDependencies& dependencies) {
  return std::make_unique<Exec>(options, dependencies);
}

}  // namespace etcdmon::notify

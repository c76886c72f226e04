#include "async/subprocess.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>

#include <boost/asio/this_coro.hpp>
#include <fmt/format.h>

#include "async/timeout.hpp"
#include "async/when_all.hpp"
#include "base/assert.hpp"
#include "os/error.hpp"
#include "os/paths.hpp"
#include "os/process.hpp"
#include "os/signals.hpp"
#include "os/terminal.hpp"

namespace etcdmon::async {

namespace {

constexpr std::size_t kMaxLine = 64U << 10U;
constexpr std::size_t kMaxOutput = 64U << 20U;

Error system_error(std::string_view doing, std::error_code error) {
  using std::errc;
  auto code = ErrorCode::kInternal;
  if (error == errc::no_such_file_or_directory || error == errc::not_a_directory)
    code = ErrorCode::kNotFound;
  if (error == errc::permission_denied || error == errc::operation_not_permitted ||
      error == errc::executable_format_error)
    code = ErrorCode::kPermissionDenied;
  if (error == errc::resource_unavailable_try_again || error == errc::not_enough_memory ||
      error == errc::too_many_files_open || error == errc::too_many_files_open_in_system)
    code = ErrorCode::kResourceExhausted;
  return Error{code, fmt::format("{}: {}", doing, error.message()), Cause::kLocal};
}

bool is_unset(std::string_view name, const std::vector<std::string>& unset) {
  return std::ranges::any_of(unset, [name](std::string_view pattern) {
    if (pattern.ends_with('*')) return name.starts_with(pattern.substr(0, pattern.size() - 1));
    return name == pattern;
  });
}

std::vector<std::string> make_environment(const Subprocess::Options& options) {
  std::vector<std::string> result;
  for (const std::string_view text : os::environment()) {
    const auto name = text.substr(0, text.find('='));
    const bool replaced = std::ranges::any_of(
        options.environment, [name](const auto& added) { return added.first == name; });
    if (!replaced && !is_unset(name, options.unset)) result.emplace_back(text);
  }
  for (const auto& [name, value] : options.environment)
    result.push_back(fmt::format("{}={}", name, value));
  return result;
}

void throw_cancelled() {
  throw boost::system::system_error(asio::error::operation_aborted);
}

}  // namespace

struct Subprocess::State {
  struct OutputPipe {
    int stream;
    std::string buffer{};
    bool at_end = false;
  };

  OutputPipe& output_pipe(Output from) { return from == Output::kOut ? out : err; }

  void read_rest_without_waiting(OutputPipe& from) const {
    std::array<char, 65'536> rest;
    from.buffer.append(rest.data(), child->read_available(from.stream, rest));
    from.at_end = true;
  }

  // Waits for output and appends it to the buffer. The end of the stream is not an error.
  Task<Result<void>> fill(OutputPipe& from) const {
    std::array<char, 16384> chunk;
    os::Expected<std::size_t> size = tl::unexpected(make_error_code(std::errc::operation_canceled));
    if (!reading_stopped) size = co_await child->read(from.stream, chunk);
    if (!size && size.error() == std::errc::operation_canceled) {
      if (!reading_stopped) throw_cancelled();
      read_rest_without_waiting(from);
      co_return Result<void>{};
    }
    from.at_end = size.value_or(0) == 0;
    if (!size) co_return system_error("reading a child's output", size.error());
    from.buffer.append(chunk.data(), *size);
    co_return Result<void>{};
  }

  std::unique_ptr<os::Child> child;
  bool reading_stopped = false;
  OutputPipe out{os::kStdout};
  OutputPipe err{os::kStderr};
};

Subprocess::Subprocess(std::unique_ptr<State> state) : state_(std::move(state)) {}
Subprocess::Subprocess(Subprocess&&) noexcept = default;
Subprocess& Subprocess::operator=(Subprocess&&) noexcept = default;
Subprocess::~Subprocess() = default;

Result<Subprocess> Subprocess::start(Executor executor, Options options) {
  ETCDMON_ASSERT(!options.argv.empty());
  const auto& name = options.argv.front();
  auto program = os::has_directory(name) ? name : os::find_program(name);
  if (program.empty()) {
    return Error{ErrorCode::kNotFound, fmt::format("starting {}: not found in PATH", name),
                 Cause::kLocal};
  }
  auto environment = make_environment(options);
  auto child = os::Child::start(executor, {.program = std::move(program),
                                           .argv = std::move(options.argv),
                                           .environment = std::move(environment),
                                           .directory = options.working_directory,
                                           .streams = {options.in, options.out, options.err},
                                           .own_group = options.own_group,
                                           .kill_with_parent = options.kill_with_parent});
  if (!child) return system_error(child.error().action, child.error().error);
  auto state = std::make_unique<State>();
  state->child = std::move(*child);
  return Subprocess(std::move(state));
}

int Subprocess::pid() const {
  return state_->child->id();
}

std::optional<ExitStatus> Subprocess::poll() {
  return state_->child->poll();
}

Task<ExitStatus> Subprocess::wait() {
  while (!poll()) co_await state_->child->wait();
  co_return *poll();
}

Result<void> Subprocess::signal(int number) {
  if (poll()) return Error{ErrorCode::kNotFound, "the process has exited"};
  const auto error = state_->child->signal(number);
  return error ? system_error("sending a signal", error) : Result<void>();
}

Result<void> Subprocess::set_suspended(bool suspended) {
  if (poll()) return Error{ErrorCode::kNotFound, "the process has exited"};
  const auto error = state_->child->set_suspended(suspended);
  return error ? system_error("sending a signal", error) : Result<void>();
}

Task<ExitStatus> Subprocess::stop(std::chrono::nanoseconds grace) {
  return stop(grace, os::kSigTerm);
}

Task<ExitStatus> Subprocess::stop(std::chrono::nanoseconds grace, int first) {
  state_->child->end_group_with_leader();
  (void)signal(first);
  const auto status = co_await with_deadline(wait(), std::chrono::steady_clock::now() + grace);
  if (status) co_return *status;
  (void)signal(os::kSigKill);
  co_return co_await wait();
}

Task<Result<std::optional<std::string>>> Subprocess::read_line(Output from) {
  auto& source = state_->output_pipe(from);
  for (std::size_t searched = 0;;) {
    const auto newline = source.buffer.find('\n', searched);
    if (newline != std::string::npos || source.buffer.size() >= kMaxLine) {
      std::string line = source.buffer.substr(0, std::min(newline, kMaxLine));
      source.buffer.erase(0, newline <= kMaxLine ? newline + 1 : kMaxLine);
      co_return std::optional<std::string>(std::move(line));
    }
    if (source.at_end) break;
    searched = source.buffer.size();
    const auto filled = co_await state_->fill(source);
    if (!filled) co_return filled.error();
  }
  if (source.buffer.empty()) co_return std::optional<std::string>();
  co_return std::optional<std::string>(std::exchange(source.buffer, {}));
}

Task<Result<std::string>> Subprocess::read_some(Output from) {
  auto& source = state_->output_pipe(from);
  if (source.buffer.empty() && !source.at_end) {
    const auto filled = co_await state_->fill(source);
    if (!filled) co_return filled.error();
  }
  co_return std::exchange(source.buffer, {});
}

Task<Result<std::string>> Subprocess::read_to_end(Output from, std::size_t limit) {
  auto& source = state_->output_pipe(from);
  while (!source.at_end) {
    const auto filled = co_await state_->fill(source);
    if (!filled) co_return filled.error();
    if (source.buffer.size() > limit) {
      co_return Error{ErrorCode::kResourceExhausted,
                      fmt::format("a child's output exceeds {} bytes", limit)};
    }
  }
  co_return std::exchange(source.buffer, {});
}

Task<> Subprocess::stop_reading(Deadline deadline) {
  constexpr std::chrono::milliseconds kStep{5};
  while (!(state_->out.at_end && state_->err.at_end) && std::chrono::steady_clock::now() < deadline)
    co_await sleep_for(kStep);
  state_->reading_stopped = true;
  state_->child->cancel_reads();
}

Task<Result<void>> Subprocess::write(std::string data) {
  std::string_view rest = data;
  while (!rest.empty()) {
    const auto written = co_await state_->child->write(rest);
    if (!written && written.error() == std::errc::operation_canceled) throw_cancelled();
    if (!written) {
      co_return Error{ErrorCode::kUnavailable,
                      "writing to a child's input: " + written.error().message()};
    }
    rest.remove_prefix(*written);
  }
  co_return Result<void>{};
}

void Subprocess::close_input() {
  state_->child->close_input();
}

namespace {

// A child may exit without reading its input; that is not an error.
Task<Result<std::string>> write_input(Subprocess& process, std::string input) {
  if (!input.empty()) (void)co_await process.write(std::move(input));
  process.close_input();
  co_return std::string();
}

// If reading fails, nothing empties the pipe any more and the child would hang, so it is killed.
Task<Result<std::string>> read_output(Subprocess& process, Subprocess::Output from) {
  auto text = co_await process.read_to_end(from, kMaxOutput);
  if (!text) (void)process.signal(os::kSigKill);
  co_return text;
}

// Background processes of the child may keep its output open, so reading stops soon after its end.
Task<Result<std::string>> wait_for_exit(Subprocess& process) {
  constexpr std::chrono::milliseconds kOutputGrace{200};
  (void)co_await process.wait();
  co_await process.stop_reading(std::chrono::steady_clock::now() + kOutputGrace);
  co_return std::string();
}

Task<Result<ProcessResult>> communicate(Subprocess& process, std::string input) {
  std::vector<Task<Result<std::string>>> streams;
  streams.push_back(read_output(process, Subprocess::Output::kOut));
  streams.push_back(read_output(process, Subprocess::Output::kErr));
  streams.push_back(write_input(process, std::move(input)));
  streams.push_back(wait_for_exit(process));
  auto texts = co_await when_all(std::move(streams));
  for (const auto& text : texts) {
    if (!text) co_return text.error();
  }
  const auto status = co_await process.wait();
  co_return ProcessResult{status, *std::move(texts[0]), *std::move(texts[1])};
}

}  // namespace

Task<Result<ProcessResult>> capture(Subprocess::Options options, std::string input,
                                    Deadline deadline) {
  const std::string program = options.argv.front();
  options.in = Stdio::pipe();
  options.out = Stdio::pipe();
  options.err = Stdio::pipe();
  options.own_group = true;
  const auto executor = co_await asio::this_coro::executor;
  auto process = Subprocess::start(executor, std::move(options));
  if (!process) co_return process.error();
  auto result = co_await with_deadline(communicate(*process, std::move(input)), deadline);
  if (result) co_return *std::move(result);
  co_return Error{ErrorCode::kDeadlineExceeded, fmt::format("{} did not exit in time", program),
                  Cause::kTimeout};
}

}  // namespace etcdmon::async

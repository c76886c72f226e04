#include "os/child.hpp"

#include <array>
#include <chrono>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <tuple>
#include <vector>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/windows/basic_stream_handle.hpp>

#include "os/machine.hpp"
#include "os/paths.hpp"
#include "os/signals.hpp"
#include "os/terminal.hpp"
#include "os/windows/system.hpp"

namespace etcdmon::os {

using namespace windows;

namespace {

namespace asio = boost::asio;
using Pipe = asio::windows::basic_stream_handle<Child::Executor>;

constexpr asio::use_awaitable_t<Child::Executor> use_task;

// The inverse of the C library's parser: backslashes are special only before a quote.
std::string quoted_argument(const std::string& word) {
  if (!word.empty() && word.find_first_of(" \t\n\v\"") == std::string::npos) return word;
  std::string out = "\"";
  std::size_t backslashes = 0;
  for (const char c : word) {
    if (c == '"') out.append(backslashes + 1, '\\');
    backslashes = c == '\\' ? backslashes + 1 : 0;
    out += c;
  }
  return out.append(backslashes, '\\') + '"';
}

std::wstring command_line(const std::vector<std::string>& words) {
  std::string line;
  for (const auto& word : words) line += (line.empty() ? "" : " ") + quoted_argument(word);
  return to_wide(line);
}

// Sorted by name, and names ignore case.
std::wstring environment_block(const std::vector<std::string>& variables) {
  std::map<std::wstring, std::wstring> sorted;
  for (const auto& entry : variables) {
    auto name = to_wide(entry.substr(0, entry.find('=')));
    // A NUL in the value would begin another variable.
    sorted[::CharUpperW(name.data())] = to_wide(entry.substr(0, entry.find('\0')));
  }
  std::wstring block;
  for (const auto& [name, entry] : sorted) block += entry + L'\0';
  return block + L'\0';
}

struct PipeEnds {
  Handle parent;
  Handle child;  ///< null: it could not be opened
};

// Anonymous pipes do not work with the event loop.
PipeEnds open_pipe(bool is_input) {
  constexpr DWORD kBuffer = 65'536;
  std::wstring name = LR"(\\.\pipe\etcd-monitor)";
  for (const char byte : random_bytes(12)) name += L"-" + std::to_wstring(byte & 0xFF);
  const DWORD direction = is_input ? PIPE_ACCESS_OUTBOUND : PIPE_ACCESS_INBOUND;
  PipeEnds ends{own(::CreateNamedPipeW(
      name.c_str(), direction | FILE_FLAG_OVERLAPPED | FILE_FLAG_FIRST_PIPE_INSTANCE,
      PIPE_REJECT_REMOTE_CLIENTS, 1, kBuffer, kBuffer, 0, private_access()))};
  if (ends.parent)
    ends.child = own(::CreateFileW(name.c_str(),
                                   is_input ? GENERIC_READ : GENERIC_WRITE | FILE_READ_ATTRIBUTES,
                                   0, nullptr, OPEN_EXISTING, 0, nullptr));
  return ends;
}

PipeEnds open_stream(const Stdio& stdio, int stream) {
  if (stdio.kind == Stdio::Kind::kPipe) return open_pipe(stream == kStdin);
  if (stdio.kind == Stdio::Kind::kFile) {
    return {.child = stream == kStdin ? open_path(stdio.path, GENERIC_READ)
                                      : open_path(stdio.path, FILE_APPEND_DATA, OPEN_ALWAYS)};
  }
  HANDLE copy = nullptr;
  // A process without a console may not have the stream.
  if (stdio.kind == Stdio::Kind::kInherit && ::_get_osfhandle(stream) > 0) {
    ::DuplicateHandle(::GetCurrentProcess(), handle_of(stream), ::GetCurrentProcess(), &copy, 0,
                      FALSE, DUPLICATE_SAME_ACCESS);
  }
  return {.child = copy != nullptr ? own(copy) : open_path("NUL", GENERIC_READ | GENERIC_WRITE)};
}

// The process is suspended, and inherits only `streams`.
Expected<PROCESS_INFORMATION> create_process(const Child::Options& options,
                                             std::array<HANDLE, 3> streams) {
  const auto program = to_wide(as_program(options.program));
  if (program.empty())
    return tl::unexpected(
        native_error(file_status(options.program) ? ERROR_BAD_EXE_FORMAT : ERROR_FILE_NOT_FOUND));
  auto line = command_line(options.argv);
  auto variables = environment_block(options.environment);
  const auto directory = to_wide(options.directory);

  SIZE_T size = 0;
  ::InitializeProcThreadAttributeList(nullptr, 1, 0, &size);
  std::vector<std::byte> attributes(size);
  STARTUPINFOEXW start{{.cb = sizeof start,
                        .dwFlags = STARTF_USESTDHANDLES,
                        .hStdInput = streams[0],
                        .hStdOutput = streams[1],
                        .hStdError = streams[2]},
                       reinterpret_cast<LPPROC_THREAD_ATTRIBUTE_LIST>(attributes.data())};
  if (!::InitializeProcThreadAttributeList(start.lpAttributeList, 1, 0, &size))
    return tl::unexpected(last_error());
  for (const HANDLE stream : streams)
    ::SetHandleInformation(stream, HANDLE_FLAG_INHERIT, HANDLE_FLAG_INHERIT);
  const DWORD flags = CREATE_SUSPENDED | CREATE_UNICODE_ENVIRONMENT | EXTENDED_STARTUPINFO_PRESENT |
                      (options.own_group ? CREATE_NEW_PROCESS_GROUP : 0);
  PROCESS_INFORMATION process{};
  const auto error = error_unless(
      ::UpdateProcThreadAttribute(start.lpAttributeList, 0, PROC_THREAD_ATTRIBUTE_HANDLE_LIST,
                                  static_cast<void*>(streams.data()), sizeof streams, nullptr,
                                  nullptr) &&
      ::CreateProcessW(program.c_str(), line.data(), nullptr, nullptr, TRUE, flags,
                       variables.data(), directory.empty() ? nullptr : directory.c_str(),
                       &start.StartupInfo, &process));
  ::DeleteProcThreadAttributeList(start.lpAttributeList);
  if (error) return tl::unexpected(error);
  return process;
}

// A job object takes the place of the process group.
class WindowsChild final : public Child {
 public:
  WindowsChild(Executor executor, HANDLE process, bool own_group)
      : process_(process),
        own_group_(own_group),
        pipes_{Pipe(executor), Pipe(executor), Pipe(executor)} {}

  ~WindowsChild() override {
    if (poll()) return;
    std::ignore = signal(kSigKill);
    ::WaitForSingleObject(process_.get(), 1'000);
  }

  std::error_code attach(std::array<PipeEnds, 3>& streams, bool kill_with_parent) {
    for (std::size_t i = 0; i < streams.size(); ++i) {
      if (streams[i].parent) pipes_[i].assign(streams[i].parent.release());
    }
    return error_unless(set_kill_on_close(kill_with_parent) &&
                        ::AssignProcessToJobObject(job_.get(), process_.get()));
  }

  int id() const override { return static_cast<int>(::GetProcessId(process_.get())); }

  std::optional<ExitStatus> poll() override {
    if (status_ || ::WaitForSingleObject(process_.get(), 0) != WAIT_OBJECT_0) return status_;
    DWORD code = 0;
    ::GetExitCodeProcess(process_.get(), &code);
    status_ = ExitStatus{.code = static_cast<int>(code)};
    if (status_->code == 128 + killed_by_) status_->signal = killed_by_;
    if (ends_group_ && own_group_) ::TerminateJobObject(job_.get(), 128 + kSigKill);
    set_kill_on_close(false);  // its background processes may continue
    return status_;
  }

  // Asio's wait for a handle ignores the cancellation of a coroutine.
  Task<void> wait() override {
    asio::steady_timer pause(pipes_[0].get_executor(), std::chrono::milliseconds(20));
    co_await pause.async_wait(use_task);
  }

  std::error_code signal(int number) override {
    if (number == 0) return {};
    if (number != kSigKill) {
      const auto name = signal_event_name(::GetProcessId(process_.get()), number);
      if (const auto event = own(::OpenEventW(EVENT_MODIFY_STATE, FALSE, name.c_str())))
        return error_unless(::SetEvent(event.get()));
    }
    killed_by_ = number;
    const auto code = static_cast<UINT>(128 + number);
    const auto error = error_unless(::TerminateProcess(process_.get(), code));
    if (own_group_) ::TerminateJobObject(job_.get(), code);
    return error;
  }

  std::error_code set_suspended(bool /*suspended*/) override {
    return native_error(ERROR_NOT_SUPPORTED);
  }

  void end_group_with_leader() override { ends_group_ = true; }

  Task<Expected<std::size_t>> read(int stream, std::span<char> into) override {
    const auto buffer = asio::buffer(into.data(), into.size());
    for (;;) {  // an empty write is not the end
      const auto [error, size] =
          co_await pipe(stream).async_read_some(buffer, asio::as_tuple(use_task));
      if (size > 0 || error == asio::error::broken_pipe || error == asio::error::eof)
        co_return size;
      if (error) co_return tl::unexpected(native_error(error.value()));
    }
  }

  std::size_t read_available(int stream, std::span<char> into) override {
    DWORD size = 0;
    ::PeekNamedPipe(pipe(stream).native_handle(), nullptr, 0, nullptr, &size, nullptr);
    boost::system::error_code ignored;
    return size == 0 ? 0 : pipe(stream).read_some(asio::buffer(into.data(), into.size()), ignored);
  }

  void cancel_reads() override {
    pipe(kStdout).cancel();
    pipe(kStderr).cancel();
  }

  Task<Expected<std::size_t>> write(std::string_view data) override {
    const auto [error, size] =
        co_await pipe(kStdin).async_write_some(asio::buffer(data), asio::as_tuple(use_task));
    if (error) co_return tl::unexpected(native_error(error.value()));
    co_return size;
  }

  void close_input() override {
    boost::system::error_code ignored;
    pipe(kStdin).close(ignored);
  }

 private:
  Pipe& pipe(int stream) { return pipes_.at(static_cast<std::size_t>(stream)); }

  bool set_kill_on_close(bool kills) {
    JOBOBJECT_EXTENDED_LIMIT_INFORMATION limits{};
    if (kills) limits.BasicLimitInformation.LimitFlags = JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE;
    return ::SetInformationJobObject(job_.get(), JobObjectExtendedLimitInformation, &limits,
                                     sizeof limits);
  }

  Handle process_;
  Handle job_{::CreateJobObjectW(nullptr, nullptr)};
  bool own_group_;
  bool ends_group_ = false;
  int killed_by_ = 0;
  std::optional<ExitStatus> status_;
  std::array<Pipe, 3> pipes_;
};

}  // namespace

tl::expected<std::unique_ptr<Child>, Child::Failure> Child::start(Executor executor,
                                                                  Options options) {
  const auto failed = [&options](std::error_code error) {
    return tl::unexpected(Failure{"starting " + options.program, error});
  };
  std::array<PipeEnds, 3> streams;
  for (std::size_t i = 0; i < streams.size(); ++i) {
    streams[i] = open_stream(options.streams[i], static_cast<int>(i));
    if (!streams[i].child) return failed(last_error());
  }
  const auto process = create_process(
      options, {streams[0].child.get(), streams[1].child.get(), streams[2].child.get()});
  if (!process) return failed(process.error());
  const Handle thread(process->hThread);
  auto child = std::make_unique<WindowsChild>(executor, process->hProcess, options.own_group);
  if (const auto error = child->attach(streams, options.kill_with_parent)) return failed(error);
  ::ResumeThread(thread.get());
  return std::unique_ptr<Child>(std::move(child));
}

}  // namespace etcdmon::os

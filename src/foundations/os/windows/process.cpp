#include "os/process.hpp"

#include <array>
#include <atomic>
#include <bit>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <fcntl.h>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include <fmt/format.h>
#include <psapi.h>
#include <timeapi.h>

#include "os/crash.hpp"
#include "os/platform.hpp"
#include "os/signals.hpp"
#include "os/terminal.hpp"
#include "os/windows/system.hpp"

namespace etcdmon::os {

using namespace windows;

namespace {

const char* crash_log = nullptr;
std::atomic<void (*)()> crash_action{nullptr};
UINT original_code_page = 0;

double seconds_of(FILETIME time) {
  return static_cast<double>(std::bit_cast<std::uint64_t>(time)) / 1e7;
}

void on_crash(int /*signal*/) {
  if (const auto action = crash_action.load()) action();
  if (crash_log == nullptr) return;
  const auto file = open_path(crash_log, FILE_APPEND_DATA);
  std::array<void*, 48> frames{};
  const auto count = ::RtlCaptureStackBackTrace(0, frames.size(), frames.data(), nullptr);
  auto text = fmt::format("etcd-monitor crashed: {}\n", ::GetCommandLineA());
  for (const void* frame : std::span(frames).first(count)) text += fmt::format("[{}]\n", frame);
  std::ignore = write_handle(file.get(), text);
  std::_Exit(3);
}

void handle_crashes() {
  std::signal(SIGABRT, &on_crash);
  // The filter of the C library turns an uncaught C++ exception into std::terminate().
  static const LPTOP_LEVEL_EXCEPTION_FILTER kPrevious =
      ::SetUnhandledExceptionFilter([](EXCEPTION_POINTERS* exception) -> LONG {
        on_crash(SIGSEGV);
        return kPrevious == nullptr ? EXCEPTION_CONTINUE_SEARCH : kPrevious(exception);
      });
}

void prepare_console() {
  if (!is_terminal(kStdout) && !is_terminal(kStderr)) return;
  for (const int stream : {kStdout, kStderr}) {
    if (DWORD mode = 0; ::GetConsoleMode(handle_of(stream), &mode))
      ::SetConsoleMode(handle_of(stream), mode | ENABLE_VIRTUAL_TERMINAL_PROCESSING);
  }
  original_code_page = ::GetConsoleOutputCP();
  ::SetConsoleOutputCP(CP_UTF8);
  std::atexit([] { ::SetConsoleOutputCP(original_code_page); });
}

}  // namespace

void prepare_process(std::span<char*> /*arguments*/) {
  // Text mode changes line ends, and takes the byte 0x1A for the end of the file.
  ::_set_fmode(_O_BINARY);
  for (const int stream : {kStdin, kStdout, kStderr}) {
    if (!is_terminal(stream)) ::_setmode(stream, _O_BINARY);
  }
  std::setvbuf(stderr, nullptr, _IONBF, 0);
  prepare_console();
}

void record_crashes(const char* path) {
  crash_log = path;
  handle_crashes();
}

void before_crash(void (*action)()) {
  crash_action = action;
  handle_crashes();
}

int process_id() {
  return static_cast<int>(::GetCurrentProcessId());
}

Path program_path() {
  constexpr DWORD kLongestPath = 32'768;
  std::wstring path(kLongestPath, 0);
  return path.substr(0, ::GetModuleFileNameW(nullptr, path.data(), kLongestPath));
}

std::string running_program() {
  return program_path().string();
}

void restart_program() {
  exit_now(fmt::format("etcd-monitor: {}\n", refusal(kStandby)).c_str());
}

std::vector<std::string> environment() {
  std::vector<std::string> all;
  wchar_t* const block = ::GetEnvironmentStringsW();
  for (std::wstring_view entry = block; !entry.empty(); entry = entry.data() + entry.size() + 1) {
    if (!entry.starts_with('='))
      all.push_back(to_utf8(entry));  // "=C:" is the directory of a drive
  }
  ::FreeEnvironmentStringsW(block);
  return all;
}

void set_variable(const char* name, const char* value) {
  ::_putenv_s(name, value == nullptr ? "" : value);
  ::_tzset();
}

std::size_t descriptor_limit() {
  return std::size_t{1} << 24U;  // handles of a process
}

ProcessStats ProcessStats::read() {
  constexpr double kFrom1601To1970 = 11'644'473'600;
  const HANDLE self = ::GetCurrentProcess();
  ProcessStats stats{.max_fds = descriptor_limit()};
  if (FILETIME start, end, kernel, user; ::GetProcessTimes(self, &start, &end, &kernel, &user)) {
    stats.cpu_seconds = seconds_of(kernel) + seconds_of(user);
    stats.start_time_seconds = seconds_of(start) - kFrom1601To1970;
  }
  if (PROCESS_MEMORY_COUNTERS memory{}; ::K32GetProcessMemoryInfo(self, &memory, sizeof memory)) {
    stats.resident_bytes = memory.WorkingSetSize;
    stats.virtual_bytes = memory.PagefileUsage;
  }
  if (DWORD count = 0; ::GetProcessHandleCount(self, &count) && count > 0) stats.open_fds = count;
  return stats;
}

void name_this_thread(const std::string& name) {
  ::SetThreadDescription(::GetCurrentThread(), to_wide(name).c_str());
}

void use_precise_timers() {
  ::timeBeginPeriod(1);  // instead of 15.6 ms
}

double thread_cpu_seconds() {
  FILETIME start, end, kernel, user;
  if (!::GetThreadTimes(::GetCurrentThread(), &start, &end, &kernel, &user)) return 0;
  return seconds_of(kernel) + seconds_of(user);
}

double thread_queued_seconds() {
  return 0;
}

}  // namespace etcdmon::os

#include "os/signals.hpp"

#include <chrono>
#include <csignal>
#include <cstdlib>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "os/detail/stop_handlers.hpp"
#include "os/terminal.hpp"
#include "os/wake_signal.hpp"
#include "os/windows/system.hpp"

namespace etcdmon::os {

using namespace windows;

// The C library has no SIGHUP. Ctrl-Break does not raise this one: see on_console_event().
const int kSigWake = SIGBREAK;

namespace {

constexpr DWORD kReaderTimeoutMs = 200;

std::mutex stop_mutex;
std::optional<StopRequests::Options> stop_options;

// False: there is no StopRequests.
bool request_stop(int number) {
  std::unique_lock lock(stop_mutex);
  if (!stop_options) return false;
  // Asio's handlers are those of the C library.
  if (detail::count_stop_request(number) && stop_options->wakes_loop) std::raise(number);
  if (stop_options->interrupts_output) {
    lock.unlock();
    ::Sleep(kReaderTimeoutMs);
    ::CancelIoEx(::GetStdHandle(STD_OUTPUT_HANDLE), nullptr);
  }
  return true;
}

BOOL WINAPI on_console_event(DWORD event) {
  if (event == CTRL_C_EVENT || event == CTRL_BREAK_EVENT) return request_stop(kSigInt);
  if (event == CTRL_LOGOFF_EVENT) return TRUE;  // a service receives it for every user
  // Windows ends the process when this function returns, or after five seconds.
  if (request_stop(kSigTerm)) ::Sleep(INFINITE);
  return FALSE;
}

void CALLBACK on_stop_event(void* /*context*/, BOOLEAN /*timed_out*/) {
  if (!request_stop(kSigTerm)) std::_Exit(128 + kSigTerm);
}

void CALLBACK on_wake_event(void* /*context*/, BOOLEAN /*timed_out*/) {
  // Until Asio's handler has registered itself again, a second signal would end the process.
  const std::lock_guard lock(stop_mutex);
  if (stop_options && stop_options->wakes_loop) std::raise(kSigWake);
}

void listen_to_parent(int number, WAITORTIMERCALLBACK on_event) {
  const auto name = signal_event_name(::GetCurrentProcessId(), number);
  auto event = own(::CreateEventW(nullptr, FALSE, FALSE, name.c_str()));
  // An existing event may belong to another user.
  if (!event || ::GetLastError() == ERROR_ALREADY_EXISTS) return;
  HANDLE wait = nullptr;
  ::RegisterWaitForSingleObject(&wait, event.release(), on_event, nullptr, INFINITE, 0);
}

std::optional<StopRequests::Options> exchange_options(std::optional<StopRequests::Options> next) {
  const std::lock_guard lock(stop_mutex);
  return std::exchange(stop_options, next);
}

}  // namespace

std::wstring windows::signal_event_name(DWORD process, int number) {
  const std::wstring kind = number == kSigWake ? L"wake" : L"stop";
  return L"etcd-monitor-" + kind + L"-" + std::to_wstring(process);
}

bool windows::request_termination() {
  return request_stop(kSigTerm);
}

std::string signal_name(int number) {
  if (number == kSigInt) return "SIGINT";
  if (number == kSigTerm) return "SIGTERM";
  return number == kSigKill ? "SIGKILL" : fmt::format("signal {}", number);
}

bool ignores_hang_up() {
  return false;
}

std::shared_ptr<void> detail::install_stop_handlers(const StopRequests::Options& options) {
  const auto outer = exchange_options(options);
  static std::once_flag once;
  std::call_once(once, [] {
    // The newest handler runs first, so the C library must register its own before.
    std::signal(SIGINT, std::signal(SIGINT, SIG_IGN));
    ::SetConsoleCtrlHandler(&on_console_event, TRUE);
    listen_to_parent(kSigTerm, &on_stop_event);
    listen_to_parent(kSigWake, &on_wake_event);
  });
  return {nullptr, [outer](void*) { exchange_options(outer); }};
}

void exit_now(const char* message) {
  const auto print = [](void* text) -> DWORD {
    std::ignore = write_handle(::GetStdHandle(STD_ERROR_HANDLE), static_cast<const char*>(text));
    return 0;
  };
  ::WaitForSingleObject(::CreateThread(nullptr, 0, print, const_cast<char*>(message), 0, nullptr),
                        kReaderTimeoutMs);
  // Unlike ExitProcess(), it does not flush streams.
  ::TerminateProcess(::GetCurrentProcess(), EXIT_FAILURE);
  std::_Exit(EXIT_FAILURE);
}

void exit_after(std::chrono::seconds delay, const char* message) {
  std::thread([delay, message] {
    std::this_thread::sleep_for(delay);
    exit_now(message);
  }).detach();
}

// Windows runs handlers on threads of their own.
SignalsBlocked::SignalsBlocked() = default;

}  // namespace etcdmon::os

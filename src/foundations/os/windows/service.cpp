#include "os/service.hpp"

#include <array>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <fcntl.h>
#include <map>
#include <string>
#include <string_view>
#include <thread>

#include <tlhelp32.h>
#include <winsvc.h>

#include "os/process.hpp"
#include "os/terminal.hpp"
#include "os/windows/system.hpp"

namespace etcdmon::os {

using namespace windows;

namespace {

// The source of events. For a service with a process of its own, Windows ignores the name.
constexpr const wchar_t* kServiceName = L"etcd-monitor";
constexpr DWORD kStopTimeoutMs = 30'000;
// A child that still has standard error open must not hold up the stop.
constexpr DWORD kLastEventsTimeoutMs = 500;

// The callbacks of the service manager have no argument for it.
struct Service {
  const std::function<int()>* program = nullptr;
  SERVICE_STATUS_HANDLE status = nullptr;
  HANDLE is_logged = nullptr;  // an event: the event log has all of standard error
  int exit_code = EXIT_FAILURE;
} service;

// Asking the service manager itself can take 30 s in the children of a service.
bool is_child_of_service_manager() {
  if (::GetConsoleCP() != 0) return false;
  const auto processes = own(::CreateToolhelp32Snapshot(TH32CS_SNAPPROCESS, 0));
  DWORD parent = 0;
  std::map<DWORD, std::wstring> names;
  PROCESSENTRY32W each{.dwSize = sizeof(PROCESSENTRY32W)};
  for (BOOL found = ::Process32FirstW(processes.get(), &each); found;
       found = ::Process32NextW(processes.get(), &each)) {
    names[each.th32ProcessID] = each.szExeFile;
    if (each.th32ProcessID == ::GetCurrentProcessId()) parent = each.th32ParentProcessID;
  }
  return ::lstrcmpiW(names[parent].c_str(), L"services.exe") == 0;
}

void report_state(DWORD state, int exit_code = 0) {
  constexpr DWORD kAccepted = SERVICE_ACCEPT_STOP | SERVICE_ACCEPT_SHUTDOWN;
  SERVICE_STATUS status{
      .dwServiceType = SERVICE_WIN32_OWN_PROCESS,
      .dwCurrentState = state,
      .dwControlsAccepted = state == SERVICE_RUNNING ? kAccepted : 0,
      .dwWin32ExitCode = static_cast<DWORD>(exit_code == 0 ? 0 : ERROR_SERVICE_SPECIFIC_ERROR),
      .dwServiceSpecificExitCode = static_cast<DWORD>(exit_code),
      .dwWaitHint = state == SERVICE_STOP_PENDING ? kStopTimeoutMs : 0};
  ::SetServiceStatus(service.status, &status);
}

DWORD WINAPI on_control(DWORD control, DWORD /*type*/, void* /*data*/, void* /*context*/) {
  if (control == SERVICE_CONTROL_INTERROGATE) return NO_ERROR;
  if (control != SERVICE_CONTROL_STOP && control != SERVICE_CONTROL_SHUTDOWN)
    return ERROR_CALL_NOT_IMPLEMENTED;
  report_state(SERVICE_STOP_PENDING);
  if (!request_termination()) {
    // The program has not begun anything yet that it must finish.
    report_state(SERVICE_STOPPED);
    std::_Exit(EXIT_SUCCESS);
  }
  return NO_ERROR;
}

// The level of a log line follows its time. Other lines explain why the program cannot start.
WORD event_type_of(std::string_view line) {
  const auto start = line.substr(0, 80);
  const auto has = [start](std::string_view word) { return start.find(word) != start.npos; };
  if (has("Z info ") || has("Z debug ") || has("\"info\"") || has("\"debug\""))
    return EVENTLOG_INFORMATION_TYPE;
  return has("Z warn ") || has("\"warn\"") ? EVENTLOG_WARNING_TYPE : EVENTLOG_ERROR_TYPE;
}

void copy_to_event_log(Handle pipe) {
  const HANDLE log = ::RegisterEventSourceW(nullptr, kServiceName);
  std::string text;
  std::array<char, 4096> piece{};
  for (auto size = read_handle(pipe.get(), piece); size.value_or(0) > 0;
       size = read_handle(pipe.get(), piece)) {
    text.append(piece.data(), *size);
    for (auto end = text.find('\n'); end != text.npos; end = text.find('\n')) {
      constexpr std::size_t kLongestEvent = 30'000;  // Windows refuses more than 31,839 characters
      const auto line = std::string_view(text).substr(0, end).substr(0, kLongestEvent);
      const auto wide = to_wide(line);
      const wchar_t* words = wide.c_str();
      ::ReportEventW(log, event_type_of(line), 0, 0, nullptr, 1, 0, &words, nullptr);
      text.erase(0, end + 1);
    }
  }
  ::DeregisterEventSource(log);
  ::SetEvent(service.is_logged);
}

// A service starts without standard streams, and its FILE objects without descriptors.
void redirect(FILE* file, int stream, DWORD standard_handle, Handle to) {
  const int descriptor =
      ::_open_osfhandle(reinterpret_cast<std::intptr_t>(to.release()), _O_WRONLY | _O_BINARY);
  // Wine cannot reopen such a FILE.
  if (::_fileno(file) >= 0 || std::freopen("NUL", "wb", file) != nullptr)
    ::_dup2(descriptor, ::_fileno(file));
  ::_dup2(descriptor, stream);
  ::_close(descriptor);
  ::SetStdHandle(standard_handle, handle_of(stream));
}

void WINAPI run_service(DWORD /*count*/, wchar_t** /*arguments*/) {
  service.status = ::RegisterServiceCtrlHandlerExW(kServiceName, &on_control, nullptr);
  if (service.status == nullptr) return;
  HANDLE from = nullptr;
  HANDLE to = nullptr;
  ::CreatePipe(&from, &to, nullptr, 0);
  service.is_logged = ::CreateEventW(nullptr, TRUE, FALSE, nullptr);
  std::thread(&copy_to_event_log, own(from)).detach();
  redirect(stdout, kStdout, STD_OUTPUT_HANDLE, open_path("NUL", GENERIC_WRITE));
  redirect(stderr, kStderr, STD_ERROR_HANDLE, own(to));
  std::setvbuf(stderr, nullptr, _IONBF, 0);
  // Otherwise it would be System32.
  ::SetCurrentDirectoryW(program_path().parent_path().c_str());
  report_state(SERVICE_RUNNING);
  end_program((*service.program)());
}

}  // namespace

int run_program(const std::function<int()>& program) {
  if (!is_child_of_service_manager()) return program();
  service.program = &program;
  std::wstring name = kServiceName;
  const std::array<SERVICE_TABLE_ENTRYW, 2> table{{{name.data(), &run_service}, {}}};
  if (!::StartServiceCtrlDispatcherW(table.data())) return program();
  std::_Exit(service.exit_code);  // the service's thread may still be in end_program()
}

void end_program(int exit_code) {
  if (service.status != nullptr) {
    service.exit_code = exit_code;
    // Windows may end the process once it has stopped, so the last lines must be logged before.
    redirect(stderr, kStderr, STD_ERROR_HANDLE, open_path("NUL", GENERIC_WRITE));
    ::WaitForSingleObject(service.is_logged, kLastEventsTimeoutMs);
    report_state(SERVICE_STOPPED, exit_code);
  }
  std::_Exit(exit_code);
}

}  // namespace etcdmon::os

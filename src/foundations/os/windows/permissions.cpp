#include "os/permissions.hpp"

#include <array>
#include <cstdlib>
#include <memory>
#include <string>
#include <string_view>
#include <system_error>
#include <tuple>

#include <aclapi.h>
#include <fmt/format.h>
#include <sddl.h>

#include "os/temporary_file.hpp"
#include "os/windows/private_files.hpp"
#include "os/windows/system.hpp"

namespace etcdmon::os {

using namespace windows;

namespace {

using LocalMemory = std::unique_ptr<void, decltype(&::LocalFree)>;

constexpr std::string_view kSystem = "S-1-5-18";
constexpr std::string_view kAdministrators = "S-1-5-32-544";

std::string sid_text(PSID sid) {
  char* text = nullptr;
  if (!::ConvertSidToStringSidA(sid, &text)) return {};
  const LocalMemory memory(text, &::LocalFree);
  return text;
}

// `kind` is TokenUser, or TokenOwner: the owner of new files.
std::string own_sid(TOKEN_INFORMATION_CLASS kind) {
  HANDLE opened = nullptr;
  ::OpenProcessToken(::GetCurrentProcess(), TOKEN_QUERY, &opened);
  const Handle token(opened);
  std::array<PSID, 32> answer{};  // both structs begin with the pointer
  DWORD size = 0;
  if (!::GetTokenInformation(opened, kind, static_cast<void*>(answer.data()), sizeof answer, &size))
    std::abort();
  return sid_text(answer[0]);
}

// Empty: unknown.
std::string owner_of(const Path& path) {
  PSID owner = nullptr;
  PSECURITY_DESCRIPTOR descriptor = nullptr;
  if (::GetNamedSecurityInfoW(path.c_str(), SE_FILE_OBJECT, OWNER_SECURITY_INFORMATION, &owner,
                              nullptr, nullptr, nullptr, &descriptor) != ERROR_SUCCESS)
    return {};
  const LocalMemory memory(descriptor, &::LocalFree);
  // File systems without owners report Everyone.
  return owner == nullptr || ::IsWellKnownSid(owner, WinWorldSid) ? "" : sid_text(owner);
}

// P: nothing is inherited from the parent. OICI: the content of a directory inherits the entry.
LocalMemory descriptor_for(std::string_view user) {
  std::string text = "D:P";
  for (const auto sid : {user, kSystem, kAdministrators})
    text += fmt::format("(A;OICI;FA;;;{})", sid);
  PSECURITY_DESCRIPTOR descriptor = nullptr;
  if (!::ConvertStringSecurityDescriptorToSecurityDescriptorA(text.c_str(), SDDL_REVISION_1,
                                                              &descriptor, nullptr))
    std::abort();
  return {descriptor, &::LocalFree};
}

std::error_code restrict_to(const Path& path, std::string_view user) {
  const auto descriptor = descriptor_for(user);
  return error_unless(::SetFileSecurityW(
      path.c_str(), DACL_SECURITY_INFORMATION | PROTECTED_DACL_SECURITY_INFORMATION,
      descriptor.get()));
}

HANDLE WINAPI create_file_privately(LPCWSTR path, DWORD access, DWORD sharing,
                                    SECURITY_ATTRIBUTES* /*security*/, DWORD disposition,
                                    DWORD flags, HANDLE model) {
  return ::CreateFileW(path, access, sharing, private_access(), disposition, flags, model);
}

}  // namespace

SECURITY_ATTRIBUTES* windows::private_access() {
  static SECURITY_ATTRIBUTES access{sizeof access, descriptor_for(own_sid(TokenUser)).release(),
                                    FALSE};
  return &access;
}

SystemCall windows::private_create_file() {
  return reinterpret_cast<SystemCall>(&create_file_privately);
}

std::string user_name() {
  std::array<wchar_t, 257> name{};
  DWORD size = name.size();
  return ::GetUserNameW(name.data(), &size) ? to_utf8(name.data()) : own_sid(TokenUser);
}

std::error_code create_private_directory(const Path& path) {
  return error_unless(::CreateDirectoryW(path.c_str(), private_access()));
}

std::error_code make_private(const Path& path) {
  return restrict_to(path, own_sid(TokenUser));
}

// The shell's handle lacks the right to change the access control list, which the file inherits
// from its folder.
void make_redirected_output_private() {}

// access() ignores access control lists.
std::error_code check_writable(const Path& directory) {
  const auto probe = TemporaryFile::create((directory / ".etcd-monitor-").string());
  return probe ? std::error_code() : probe.error();
}

// Not batch files: cmd.exe would interpret their arguments as commands.
bool is_executable(const Path& path) {
  return ::_wcsicmp(path.extension().c_str(), L".exe") == 0 &&
         file_status(path).value_or(FileStatus{}).is_regular;
}

bool belongs_to_other_user(const Path& path) {
  const auto owner = owner_of(path);
  return !owner.empty() && owner != own_sid(TokenUser) && owner != own_sid(TokenOwner);
}

// By default, all users can create directories in the root of a drive and in ProgramData.
bool is_planted(const Path& path) {
  const auto owner = owner_of(path);
  return belongs_to_other_user(path) && owner != kSystem && owner != kAdministrators &&
         owner != owner_of(path.parent_path() / ".");
}

// Setting the owner needs a privilege, so that user only gets the access.
void give_to_owner_of_parent(const Path& path) {
  const auto parent = path.parent_path() / ".";
  if (own_sid(TokenOwner) != kAdministrators || !belongs_to_other_user(parent)) return;
  // A link may lead to a file outside this directory.
  BY_HANDLE_FILE_INFORMATION facts{};
  const auto file = open_path(path, FILE_READ_ATTRIBUTES);
  if (!::GetFileInformationByHandle(file.get(), &facts) || facts.nNumberOfLinks > 1 ||
      (::GetFileAttributesW(path.c_str()) & FILE_ATTRIBUTE_REPARSE_POINT) != 0)
    return;
  if (const auto owner = owner_of(parent); !owner.empty() && !belongs_to_other_user(path))
    std::ignore = restrict_to(path, owner);
}

std::string read_failure(const std::string& /*path*/, std::error_code error) {
  if (error != std::errc::permission_denied) return error.message();
  return fmt::format(
      "{}. This program runs as {}. Allow this user to read it, for example with icacls",
      error.message(), user_name());
}

}  // namespace etcdmon::os

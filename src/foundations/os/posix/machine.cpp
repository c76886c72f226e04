#include "os/machine.hpp"

#include <array>
#include <chrono>
#include <cstdlib>
#include <ctime>
#include <netdb.h>
#include <string>
#include <sys/random.h>
#include <unistd.h>
#include <vector>

#include "os/detail/system_time.hpp"

namespace etcdmon::os {

std::string host_name() {
  std::array<char, 256> name{};
  if (::gethostname(name.data(), name.size() - 1) != 0) return {};
  return name.data();
}

std::string full_host_name() {
  auto name = host_name();
  if (name.empty() || name.find('.') != std::string::npos) return name;
  addrinfo hints{};
  hints.ai_flags = AI_CANONNAME;
  addrinfo* found = nullptr;
  if (::getaddrinfo(name.c_str(), nullptr, &hints, &found) != 0) return name;
  const std::string canonical = found->ai_canonname == nullptr ? "" : found->ai_canonname;
  ::freeaddrinfo(found);
  // /etc/hosts may list the name as an alias of localhost.localdomain.
  return canonical.starts_with(name + ".") ? canonical : name;
}

std::string random_bytes(std::size_t count) {
  std::string bytes(count, '\0');
  if (::getentropy(bytes.data(), count) != 0) std::abort();
  return bytes;
}

std::chrono::seconds detail::system_time_offset(std::chrono::sys_seconds time) {
  const auto value = static_cast<std::time_t>(time.time_since_epoch().count());
  std::tm parts{};
  ::localtime_r(&value, &parts);
  return std::chrono::seconds(parts.tm_gmtoff);
}

// In the static program, static/time_zones.cpp replaces the two weak functions.
[[gnu::weak]] std::chrono::seconds local_time_offset(std::chrono::sys_seconds time) {
  return detail::system_time_offset(time);
}

[[gnu::weak]] std::vector<std::string> built_in_time_zones() {
  return {};
}

}  // namespace etcdmon::os

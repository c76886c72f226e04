// The time zone database that the program contains: Windows has none, and a minimal Linux may not.
#include <chrono>
#include <cstdint>
#include <cstring>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <absl/time/internal/cctz/include/cctz/zone_info_source.h>
#include <absl/time/time.h>

#include "os/detail/system_time.hpp"
#include "os/machine.hpp"
#include "os/platform.hpp"
#include "os/process.hpp"

namespace etcdmon::os {

// From zones.cmake. For each zone: its name, NUL, a 32-bit size, and its file. Then an empty name.
extern "C" const char etcdmon_time_zones[];  // NOLINT(readability-identifier-naming)

namespace {

using absl::time_internal::cctz::ZoneInfoSource;

const std::map<std::string_view, std::string_view>& zone_files() {
  static const auto kFiles = [] {
    std::map<std::string_view, std::string_view> files;
    for (const char* at = etcdmon_time_zones; *at != 0;) {
      const std::string_view name(at);
      at += name.size() + 1;
      std::uint32_t size = 0;
      std::memcpy(&size, at, sizeof size);
      files[name] = {at + sizeof size, size};
      at += sizeof size + size;
    }
    return files;
  }();
  return kFiles;
}

class BuiltInZone final : public ZoneInfoSource {
 public:
  explicit BuiltInZone(std::string_view file) : rest_(file) {}

  std::size_t Read(void* into, std::size_t size) override {
    size = rest_.copy(static_cast<char*>(into), size);
    rest_.remove_prefix(size);
    return size;
  }
  int Skip(std::size_t size) override {
    if (size > rest_.size()) return -1;
    rest_.remove_prefix(size);
    return 0;
  }

 private:
  std::string_view rest_;
};

std::unique_ptr<ZoneInfoSource> open_zone(
    const std::string& name,
    const std::function<std::unique_ptr<ZoneInfoSource>(const std::string&)>& from_disk) {
  // The host's database gets updates, and is what its other programs use.
  if (kPlatform != Platform::kWindows) {
    if (auto file = from_disk(name)) return file;
  }
  const auto found = zone_files().find(name);
  return found == zone_files().end() ? nullptr : std::make_unique<BuiltInZone>(found->second);
}

[[gnu::constructor]] void use_built_in_zones() {
  absl::time_internal::cctz_extension::zone_info_source_factory = &open_zone;
}

}  // namespace

std::vector<std::string> built_in_time_zones() {
  std::vector<std::string> names;
  for (const auto& [name, file] : zone_files()) names.emplace_back(name);
  return names;
}

std::chrono::seconds local_time_offset(std::chrono::sys_seconds time) {
  // Without the file of "Europe/Berlin", the C library would read the name as a rule.
  const auto name = variable("TZ");
  if (absl::TimeZone zone;
      !name.empty() && absl::LoadTimeZone(name.substr(name[0] == ':' ? 1 : 0), &zone))
    return std::chrono::seconds(
        zone.At(absl::FromUnixSeconds(time.time_since_epoch().count())).offset);
  return detail::system_time_offset(time);
}

}  // namespace etcdmon::os

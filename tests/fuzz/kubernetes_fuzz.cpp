// Any client of etcd can write a value that looks like a Kubernetes object: it is refused, or
// decoded to valid JSON.
#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

#include "base/assert.hpp"
#include "snapshot/kubernetes.hpp"

namespace {

std::string field(unsigned number, std::string_view bytes) {
  std::string out(1, static_cast<char>(number << 3U | 2U));
  auto size = bytes.size();
  for (; size >= 128; size >>= 7U) out += static_cast<char>(size | 128U);
  return out.append(1, static_cast<char>(size)).append(bytes);
}

void decode(std::string_view value) {
  (void)etcdmon::snapshot::last_manager_of(value);
  (void)etcdmon::snapshot::WriterClock().writer_of(value, {});
  const auto json = etcdmon::snapshot::kubernetes_json(value);
  ETCDMON_ASSERT(json ? nlohmann::json::accept(*json) : !json.error().message.empty());
}

}  // namespace

// The input is tried as a whole value, as an envelope, and as an object of the kind that its first
// byte selects.
// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  constexpr std::array<std::array<std::string_view, 2>, 8> kKinds{{{"v1", "Pod"},
                                                                   {"v1", "Node"},
                                                                   {"v1", "Secret"},
                                                                   {"v1", "Service"},
                                                                   {"v1", "Event"},
                                                                   {"apps/v1", "Deployment"},
                                                                   {"batch/v1beta1", "CronJob"},
                                                                   {"example.com/v1", "Unknown"}}};
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const std::string magic("k8s\0", 4);
  const auto& [version, kind] = kKinds[data[0] % kKinds.size()];
  decode(bytes);
  decode(magic + std::string(bytes));
  decode(magic + field(1, field(1, version) + field(2, kind)) + field(2, bytes.substr(1)));
  return 0;
}

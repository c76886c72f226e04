#include "os/macos/dns_service.hpp"

#include <memory>
#include <optional>
#include <poll.h>
#include <span>

#include <fmt/format.h>

namespace etcdmon::os::macos {

namespace {

struct SrvLookup {
  SrvAnswer answer;
  bool is_complete = false;
};

tl::unexpected<std::string> service_failure(std::int32_t error) {
  return tl::unexpected(fmt::format("the system's resolver returned error {}", error));
}

// Priority, weight, port, and a name that the service has already decompressed.
std::optional<SrvRecord> parse_srv_data(std::span<const std::uint8_t> data) {
  constexpr std::size_t kNameOffset = 6;
  if (data.size() <= kNameOffset) return std::nullopt;
  const auto number = [data](std::size_t at) {
    return static_cast<std::uint16_t>(data[at] << 8 | data[at + 1]);
  };
  SrvRecord record{.port = number(4), .priority = number(0), .weight = number(2)};
  for (auto rest = data.subspan(kNameOffset); rest[0] != 0; rest = rest.subspan(rest[0] + 1U)) {
    if (rest[0] + 1U >= rest.size()) return std::nullopt;
    if (!record.host.empty()) record.host += '.';
    record.host.append(rest.begin() + 1, rest.begin() + 1 + rest[0]);
  }
  return record;
}

void on_record(void* /*query*/, std::uint32_t flags, std::uint32_t /*interface*/,
               std::int32_t error, const char* /*name*/, std::uint16_t type,
               std::uint16_t /*record_class*/, std::uint16_t size, const void* data,
               std::uint32_t /*ttl*/, void* context) {
  auto& [answer, is_complete] = *static_cast<SrvLookup*>(context);
  if (!answer) return;
  if (error != 0 && error != kNoSuchName && error != kNoSuchRecord) {
    answer = service_failure(error);
  } else if (error == 0 && type == kTypeSrv && (flags & kAdded) != 0) {
    if (const auto record = parse_srv_data({static_cast<const std::uint8_t*>(data), size}))
      answer->push_back(*record);
    else
      answer = tl::unexpected(std::string("the response is not a valid DNS message"));
  }
  // An alias arrives by itself, before the records that it leads to.
  is_complete = error != 0 || !answer || (!answer->empty() && (flags & kMoreComing) == 0);
}

}  // namespace

SrvAnswer query_srv(const std::string& name, std::chrono::milliseconds timeout) {
  using Steady = std::chrono::steady_clock;
  SrvLookup lookup;
  void* query = nullptr;
  if (const auto error = DNSServiceQueryRecord(&query, kReturnIntermediates, 0, name.c_str(),
                                               kTypeSrv, kClassInternet, &on_record, &lookup))
    return service_failure(error);
  const std::unique_ptr<void, void (*)(void*)> owner(query, &DNSServiceRefDeallocate);
  const auto deadline = Steady::now() + timeout;
  while (!lookup.is_complete) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - Steady::now());
    if (left.count() <= 0) return tl::unexpected(std::string("the lookup timed out"));
    pollfd service{DNSServiceRefSockFD(query), POLLIN, 0};
    if (::poll(&service, 1, static_cast<int>(left.count())) <= 0) continue;
    if (const auto error = DNSServiceProcessResult(query)) return service_failure(error);
  }
  return lookup.answer;
}

}  // namespace etcdmon::os::macos

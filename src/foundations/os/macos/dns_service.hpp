// os/macos/dns_service.hpp: SRV lookups through mDNSResponder, which knows the DNS servers of VPNs.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "os/dns.hpp"

namespace etcdmon::os::macos {

// These are part of libSystem, but a cross build does not have their header, dns_sd.h.
inline constexpr std::uint32_t kMoreComing = 0x1;
inline constexpr std::uint32_t kAdded = 0x2;
inline constexpr std::uint32_t kReturnIntermediates = 0x1000;  ///< also report negative answers
inline constexpr std::int32_t kNoSuchName = -65538;
inline constexpr std::int32_t kNoSuchRecord = -65554;
inline constexpr std::uint16_t kTypeSrv = 33;
inline constexpr std::uint16_t kClassInternet = 1;

using RecordHandler = void (*)(void* query, std::uint32_t flags, std::uint32_t interface,
                               std::int32_t error, const char* name, std::uint16_t type,
                               std::uint16_t record_class, std::uint16_t size, const void* data,
                               std::uint32_t ttl, void* context);

// NOLINTBEGIN(readability-identifier-naming)
extern "C" {
std::int32_t DNSServiceQueryRecord(void** query, std::uint32_t flags, std::uint32_t interface,
                                   const char* name, std::uint16_t type, std::uint16_t record_class,
                                   RecordHandler handler, void* context);
int DNSServiceRefSockFD(void* query);
std::int32_t DNSServiceProcessResult(void* query);
void DNSServiceRefDeallocate(void* query);
}
// NOLINTEND(readability-identifier-naming)

SrvAnswer query_srv(const std::string& name, std::chrono::milliseconds timeout);

}  // namespace etcdmon::os::macos

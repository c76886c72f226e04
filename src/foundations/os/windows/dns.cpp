#include "os/dns.hpp"

#include <string>
#include <vector>

#include <windns.h>

#include "os/windows/system.hpp"

namespace etcdmon::os {

SrvAnswer look_up_srv(const std::string& name) {
  PDNS_RECORD list = nullptr;
  const auto status =
      ::DnsQuery_UTF8(name.c_str(), DNS_TYPE_SRV, DNS_QUERY_STANDARD, nullptr, &list, nullptr);
  std::vector<SrvRecord> records;
  for (const auto* one = list; one != nullptr; one = one->pNext) {
    if (one->wType != DNS_TYPE_SRV || one->Flags.S.Section != DnsSectionAnswer) continue;
    const auto& srv = one->Data.SRV;
    records.push_back({srv.pNameTarget, srv.wPort, srv.wPriority, srv.wWeight});
  }
  DnsRecordListFree(list, DnsFreeRecordList);
  if (status == 0 || status == DNS_ERROR_RCODE_NAME_ERROR || status == DNS_INFO_NO_RECORDS)
    return records;
  return tl::unexpected(native_error(status).message());
}

}  // namespace etcdmon::os

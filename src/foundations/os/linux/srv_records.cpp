#include "os/linux/srv_records.hpp"

#include <algorithm>
#include <arpa/nameser.h>
#include <cstdint>
#include <netdb.h>
#include <resolv.h>
#include <span>
#include <string>
#include <vector>

namespace etcdmon::os {

namespace {

constexpr std::size_t kFixedPart = 6;  // priority, weight, port

bool read_target(const ns_msg& message, const ns_rr& record, SrvRecord& target) {
  if (ns_rr_rdlen(record) <= kFixedPart) return false;
  const std::uint8_t* data = ns_rr_rdata(record);
  target.priority = static_cast<std::uint16_t>(ns_get16(data));
  target.weight = static_cast<std::uint16_t>(ns_get16(data + 2));
  target.port = static_cast<std::uint16_t>(ns_get16(data + 4));
  char host[NS_MAXDNAME];
  if (dn_expand(ns_msg_base(message), ns_msg_end(message), data + kFixedPart, host, sizeof(host)) <
      0) {
    return false;
  }
  target.host = host;
  return true;
}

}  // namespace

SrvAnswer parse_srv_records(std::span<const std::uint8_t> answer) {
  const tl::unexpected<std::string> invalid("the response is not a valid DNS message");
  ns_msg message;
  if (ns_initparse(answer.data(), static_cast<int>(answer.size()), &message) < 0) return invalid;
  std::vector<SrvRecord> targets;
  for (int index = 0; index < ns_msg_count(message, ns_s_an); ++index) {
    ns_rr record;
    if (ns_parserr(&message, ns_s_an, index, &record) < 0) return invalid;
    if (ns_rr_type(record) != ns_t_srv) continue;
    if (!read_target(message, record, targets.emplace_back())) return invalid;
  }
  return targets;
}

SrvAnswer look_up_srv(const std::string& name) {
  struct __res_state state{};
  if (::res_ninit(&state) != 0)
    return tl::unexpected(std::string("the system's resolver cannot be set up"));
  std::vector<std::uint8_t> answer(NS_MAXMSG);
  const int length = ::res_nquery(&state, name.c_str(), ns_c_in, ns_t_srv, answer.data(),
                                  static_cast<int>(answer.size()));
  const int failure = state.res_h_errno;
  ::res_nclose(&state);
  if (length < 0 && (failure == HOST_NOT_FOUND || failure == NO_DATA)) return {};
  if (length < 0) return tl::unexpected(std::string(::hstrerror(failure)));
  answer.resize(std::min(static_cast<std::size_t>(length), answer.size()));
  return parse_srv_records(answer);
}

}  // namespace etcdmon::os

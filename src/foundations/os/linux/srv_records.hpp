// os/linux/srv_records.hpp: parses the SRV records of a DNS answer.
#pragma once

#include <cstdint>
#include <span>

#include "os/dns.hpp"

namespace etcdmon::os {

SrvAnswer parse_srv_records(std::span<const std::uint8_t> answer);

}  // namespace etcdmon::os

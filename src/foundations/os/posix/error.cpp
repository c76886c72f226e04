#include "os/error.hpp"

#include <cerrno>
#include <netdb.h>
#include <string>
#include <system_error>

#include "os/detail/dns_error.hpp"

namespace etcdmon::os {

std::error_code native_error(int number) {
  return {number, std::generic_category()};
}

bool is_out_of_space(std::error_code error) {
  return error.value() == ENOSPC || error.value() == EDQUOT || error.value() == EFBIG;
}

bool is_unreachable(std::error_code error) {
  const int number = error.value();
#ifdef ENONET
  if (number == ENONET) return true;
#endif
  return number == ENETUNREACH || number == EHOSTUNREACH || number == ENETDOWN ||
         number == EHOSTDOWN;
}

std::string detail::lookup_failure(int result) {
  return result == EAI_SYSTEM ? native_error(errno).message() : ::gai_strerror(result);
}

}  // namespace etcdmon::os

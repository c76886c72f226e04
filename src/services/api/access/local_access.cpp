#include "api/access/local_access.hpp"

#include <fmt/format.h>

#include "net/endpoint.hpp"
#include "os/permissions.hpp"

namespace etcdmon::api {

std::string LocalCommand::line(std::string_view words) const {
  return fmt::format("{} {}{}", program, words, flags);
}

void LocalAccess::publish(const ApiSettings& api, std::string_view address, const Logger& logger) {
  const auto port = net::parse_endpoint(address).value_or(net::Endpoint()).port;
  const auto written = file_.write(describe_server(token_, api, address),
                                   token_places(port, config::process_environment()));
  if (!written)
    logger.warn(
        "cannot write the local token, so commands need one from `etcd-monitor token create`",
        {{"why", written.error().message}});
  const bool needs_root = enter_.empty() && (file_.is_of_service() || os::user_name() == "root");
  command_ = {.program = (needs_root ? "sudo " : enter_) + "etcd-monitor",
              .flags = port == ApiSettings{}.port ? "" : fmt::format(" --api-port={}", port)};
}

}  // namespace etcdmon::api

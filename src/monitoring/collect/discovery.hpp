// collect/discovery.hpp: finds endpoints by DNS SRV records, like etcd's --discovery-srv.
#pragma once

#include <string>
#include <vector>

#include "async/task.hpp"
#include "net/resolver.hpp"

namespace etcdmon::collect {

/// Looks up _etcd-client-ssl._tcp.DOMAIN and _etcd-client._tcp.DOMAIN, with "-NAME" after "ssl" and
/// "client" if there is a `service_name`. Returns https URLs for records of the first kind, then
/// http URLs for the others; the latter only without `tls`, or if there is no record of the first
/// kind. Errors: kNotFound if there are no records.
Task<Result<std::vector<std::string>>> discover_endpoints(net::Resolver& resolver,
                                                          std::string domain,
                                                          std::string service_name, bool tls);

}  // namespace etcdmon::collect

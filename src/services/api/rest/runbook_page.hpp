// api/rest/runbook_page.hpp: a runbook as text, with the commands for the caller's cluster.
#pragma once

#include <string_view>

#include "api/http/caller.hpp"
#include "api/view_source.hpp"
#include "net/http_server_message.hpp"

namespace etcdmon::api::rest {

/// `name` is "QuorumLost.md", as in links, or "QuorumLost". The request may name a `cluster` and a
/// `member`. A cluster that the caller may not read has no effect on the text.
net::Response runbook_page(const net::Request& request, std::string_view name, const Caller& caller,
                           const ViewSource& source);

}  // namespace etcdmon::api::rest

// backup/signature.hpp: signs requests to S3 with AWS Signature Version 4.
#pragma once

#include <string_view>

#include "backup/credentials.hpp"
#include "net/http_client.hpp"

namespace etcdmon::backup {

/// Adds the headers of the signature, which covers the body and all headers of the request. The URL
/// must have a path and be percent-encoded, with its query in alphabetical order.
///
/// libcurl can sign too, but before 7.87 it leaves out the port and the session token, and from
/// 8.14 to 8.18 it signs a "+" in the query incorrectly.
void sign_request(net::HttpRequest& request, const Credentials& credentials,
                  std::string_view region, WallTime now);

}  // namespace etcdmon::backup

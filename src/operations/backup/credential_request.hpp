// backup/credential_request.hpp: requests temporary credentials.
#pragma once

#include <string_view>

#include "async/task.hpp"
#include "backup/credentials.hpp"
#include "net/http_client.hpp"

namespace etcdmon::backup {

/// Errors: kPermissionDenied: the service refuses them; kNotFound: no role, or no file with the
/// token; those of HttpClient.
Task<Result<Credentials>> request_credentials(net::HttpClient& client, CredentialService service);

/// The answer of a container's or an instance's service. Errors: kPermissionDenied.
Result<Credentials> parse_json_credentials(std::string_view text);
/// The answer to AssumeRoleWithWebIdentity. Errors: kPermissionDenied.
Result<Credentials> parse_role_credentials(std::string_view xml);

}  // namespace etcdmon::backup

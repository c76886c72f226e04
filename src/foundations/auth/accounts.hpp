// auth/accounts.hpp: users and tokens from the settings and from state.db.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "auth/authenticator.hpp"
#include "auth/roles.hpp"
#include "auth/settings.hpp"
#include "base/result.hpp"
#include "store/state_store.hpp"

namespace etcdmon::auth {

/// Conversion to and from a record of state.db. Errors of parse_…: kDataLoss.
store::Record record_of(const User& user);
store::Record record_of(const ApiToken& token);
Result<User> parse_user(const store::Record& record);
Result<ApiToken> parse_api_token(const store::Record& record);

/// What the API's access control uses.
struct Accounts {
  Credentials credentials;
  std::shared_ptr<const Roles> roles;
  std::vector<std::string> shadowed;  ///< names that are in the settings as well as in state.db;
                                      ///< the settings take precedence
};

/// `records` are those of Kind::kUser and Kind::kApiToken. Errors: kInvalidArgument: invalid
/// settings; kDataLoss: a damaged record.
Result<Accounts> accounts_of(const AuthSettings& settings,
                             const std::vector<store::Record>& records);

}  // namespace etcdmon::auth

// api/testing/callers.hpp: a caller with permissions on some clusters.
#pragma once

#include <memory>
#include <set>
#include <string>

#include "api/http/caller.hpp"

namespace etcdmon::api::test {

/// Authenticated as "ann", with these permissions on the clusters that match the pattern.
inline Caller caller_on(std::string pattern, std::set<auth::Action> actions) {
  auth::Role role{.name = "some",
                  .grants = {{.clusters = {std::move(pattern)}, .actions = std::move(actions)}}};
  auto roles = auth::Roles::with({std::move(role)});
  return Caller({.subject = "ann", .roles = {"some"}, .how = auth::Proof::kJwt, .expires = {}},
                std::make_shared<const auth::Roles>(*std::move(roles)));
}

}  // namespace etcdmon::api::test

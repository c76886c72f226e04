// collect/path_check.hpp: tells a slow network from a slow process.
#pragma once

#include "async/task.hpp"
#include "collect/watch_context.hpp"
#include "model/member.hpp"

namespace etcdmon::collect {

/// Whether the member answers so slowly, or not at all, that a handshake is worth its cost. Forgets
/// the last round trip once the member is fast again, or falls silent.
bool needs_path_check(model::MemberFacts& facts, SteadyTime now);

/// Opens and closes one TCP connection, and updates `facts.path`.
Task<> check_path(net::Resolver& resolver, model::MemberFacts& facts);

}  // namespace etcdmon::collect

// ctl/commands/member_argument.hpp: finds the member that an argument names.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "ctl/commands/arguments.hpp"
#include "etcd/cluster_state.hpp"

namespace etcdmon::ctl {

/// `as_id`: `text` parsed as etcdctl does. That is the result unless `text` is the name of a member
/// and not the ID of one. Errors: also, several members have that name.
Parsed<MemberId> match_member(std::span<const etcd::MemberState> members, std::string_view text,
                              Parsed<MemberId> as_id);

/// The same with the cluster's member list. A whole ID costs no request, and is never a name.
Task<Parsed<MemberId>> resolve_member(CommandContext& context, const std::string& text,
                                      Parsed<MemberId> as_id);

}  // namespace etcdmon::ctl

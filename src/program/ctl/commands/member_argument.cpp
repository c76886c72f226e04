#include "ctl/commands/member_argument.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/go_text.hpp"
#include "base/printable_text.hpp"
#include "ctl/context/command_context.hpp"
#include "etcd/membership.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

Parsed<MemberId> match_member(std::span<const etcd::MemberState> members, std::string_view text,
                              Parsed<MemberId> as_id) {
  if (as_id && std::ranges::count(members, *as_id, &etcd::MemberState::id) > 0) return as_id;
  const etcd::MemberState* found = nullptr;
  for (const auto& member : members) {
    // A member that has not started has no name.
    if (member.name.empty() || member.name != text) continue;
    if (found != nullptr) {
      return misuse(fmt::format("the members {} and {} are both named {}; use an ID",
                                to_hex(found->id), to_hex(member.id), go_quoted(text)));
    }
    found = &member;
  }
  if (found != nullptr) return found->id;
  return as_id;
}

Task<Parsed<MemberId>> resolve_member(CommandContext& context, const std::string& text,
                                      Parsed<MemberId> as_id) {
  // Names such as "db1", or the host name of a container, are hexadecimal too.
  constexpr std::size_t kLongestHexName = 12;
  if (as_id && text.size() > kLongestHexName) co_return as_id;
  etcd::Membership membership(context.cluster());
  const auto list = co_await membership.list(etcd::Consistency::kLinearizable, context.deadline());
  if (!list) co_return tl::unexpected(failed(list.error()));
  std::vector<etcd::MemberState> members;
  std::vector<std::string> names;
  for (const auto& member : list->members()) {
    members.push_back({MemberId{member.id()}, member.name()});
    names.push_back(member.name().empty() ? to_hex(member.id()) : member.name());
  }
  auto found = match_member(members, text, std::move(as_id));
  // The error stays that of etcdctl.
  if (!found && std::ranges::count(names, text) == 0) {
    std::ranges::sort(names);
    Terminal::note(printable_line(fmt::format("No member is named {}. The members are: {}",
                                              go_quoted(text), fmt::join(names, ", "))));
  }
  co_return found;
}

}  // namespace etcdmon::ctl

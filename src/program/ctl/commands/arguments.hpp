// ctl/commands/arguments.hpp: argument parsers that several commands share.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <tl/expected.hpp>

#include "base/ids.hpp"
#include "ctl/analysis/prefix_groups.hpp"
#include "ctl/command.hpp"
#include "ctl/output/output_options.hpp"
#include "etcd/kv.hpp"

namespace etcdmon::ctl {

/// A parsed value, or the exit for a wrong argument.
template <class T>
using Parsed = tl::expected<T, Exit>;

inline tl::unexpected<Exit> misuse(std::string message) {
  return tl::unexpected(bad_arguments(std::move(message)));
}
inline tl::unexpected<Exit> bad_feature(std::string message) {
  return tl::unexpected(Exit{ExitCode::kBadFeature, std::move(message)});
}

/// `key [range_end]` with --prefix and --from-key, for get, del and decode.
Parsed<etcd::KeyRange> parse_range(const FlagValues& flags, std::span<const std::string> arguments);
/// All arguments and flags of get, put and del, on the command line or in a line of `txn`.
/// parse_put leaves the value empty if it is to be read from standard input.
Parsed<etcd::GetOptions> parse_get(const Request& request);
Parsed<etcd::PutOptions> parse_put(const Request& request);
Parsed<etcd::DeleteOptions> parse_del(const Request& request);
Parsed<std::int64_t> parse_lease(std::string_view text);
Parsed<MemberId> parse_member(std::string_view text);
/// As parse_member, with the error message of move-leader.
Parsed<MemberId> parse_id(std::string_view text);
Parsed<etcd::Consistency> parse_consistency(const FlagValues& flags);

/// The arguments that du and top-keys have in common.
struct ReportOptions {
  KeyGrouping grouping{};
  std::size_t top = 0;
  Format format = Format::kSimple;
};
Parsed<ReportOptions> parse_report(const Request& request);

}  // namespace etcdmon::ctl

// `ctl put`.
#include <algorithm>
#include <utility>

#include "ctl/commands/arguments.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/context/command_context.hpp"
#include "ctl/input/put_input.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

constexpr const char* kUsage = "put command needs 1 argument and input from stdin or 2 arguments";

}  // namespace

Parsed<etcd::PutOptions> parse_put(const Request& request) {
  const auto& flags = request.flags;
  const auto& arguments = request.arguments;
  if (arguments.empty()) return misuse(kUsage);
  etcd::PutOptions options{.key = arguments[0],
                           .previous = flags.on("prev-kv"),
                           .keep_value = flags.on("ignore-value"),
                           .keep_lease = flags.on("ignore-lease")};
  if (options.keep_value && arguments.size() > 1)
    return misuse("put command needs only 1 argument when 'ignore-value' is set");
  if (arguments.size() > 2) return misuse(kUsage);
  if (arguments.size() > 1) options.value = arguments[1];
  if (auto refused = refuse_placeholder(options.key, options.value))
    return tl::unexpected(*std::move(refused));
  const auto lease = parse_lease(flags.text("lease"));
  if (!lease) return tl::unexpected(lease.error());
  options.lease = *lease;
  return options;
}

Task<Exit> run_put(CommandContext& context, const Request& request, Printer& printer) {
  auto options = parse_put(request);
  if (!options) co_return std::move(options).error();
  if (request.arguments.size() == 1 && !options->keep_value) {
    const auto limit = std::max(Terminal::kMaxInput, context.connection_options().max_request);
    auto value = co_await context.terminal().read_rest(limit);
    if (!value) co_return bad_arguments(value.error().message);
    if (value->empty()) co_return bad_arguments(kUsage);
    if (auto refused = refuse_placeholder(options->key, *value)) co_return *std::move(refused);
    if (const auto warning = remove_added_newline(*value); !warning.empty())
      Terminal::note(warning);
    options->value = *std::move(value);
  }
  etcd::Kv kv(context.cluster());
  auto reply = co_await kv.put(*std::move(options), context.deadline());
  if (!reply) co_return failed(reply.error());
  printer.put(*reply);
  co_return Exit{};
}

}  // namespace etcdmon::ctl

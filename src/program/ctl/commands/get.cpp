// `ctl get`.
#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "ctl/commands/arguments.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/context/command_context.hpp"
#include "ctl/files/key_pages.hpp"
#include "ctl/text/words.hpp"
#include "etcd/maintenance.hpp"
#include "etcd/range_pages.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

Parsed<etcd::Order> parse_order(const std::string& text) {
  const auto name = upper_case(text);
  if (name.empty()) return etcd::Order::kNone;
  if (name == "ASCEND") return etcd::Order::kAscending;
  if (name == "DESCEND") return etcd::Order::kDescending;
  return bad_feature(fmt::format("bad sort order {}", text));
}

Parsed<etcd::SortBy> parse_sort_by(const std::string& text) {
  const auto name = upper_case(text);
  if (name.empty() || name == "KEY") return etcd::SortBy::kKey;
  if (name == "CREATE") return etcd::SortBy::kCreate;
  if (name == "MODIFY") return etcd::SortBy::kModify;
  if (name == "VALUE") return etcd::SortBy::kValue;
  if (name == "VERSION") return etcd::SortBy::kVersion;
  return bad_feature(fmt::format("bad sort target {}", text));
}

// Negative revisions mean no bound, like 0.
std::int64_t revision_flag(const FlagValues& flags, std::string_view name) {
  return std::max<std::int64_t>(0, flags.number(name));
}

}  // namespace

Parsed<etcd::GetOptions> parse_get(const Request& request) {
  const auto& flags = request.flags;
  if (request.arguments.empty())
    return misuse("get command needs one argument as key and an optional argument as range_end");
  if (flags.on("keys-only") && flags.on("count-only"))
    return misuse("`--keys-only` and `--count-only` cannot be set at the same time, choose one");
  auto range = parse_range(flags, request.arguments);
  if (!range) return tl::unexpected(range.error());
  const auto consistency = parse_consistency(flags);
  if (!consistency) return tl::unexpected(consistency.error());
  const auto order = parse_order(flags.text("order"));
  if (!order) return tl::unexpected(order.error());
  const auto sort_by = parse_sort_by(flags.text("sort-by"));
  if (!sort_by) return tl::unexpected(sort_by.error());
  etcd::GetOptions options{.range = *std::move(range),
                           .limit = flags.number("limit"),
                           .revision = revision_flag(flags, "rev"),
                           .consistency = *consistency,
                           .order = *order,
                           .sort_by = *sort_by,
                           .keys_only = flags.on("keys-only"),
                           .count_only = flags.on("count-only"),
                           .min_mod_revision = revision_flag(flags, "min-mod-rev"),
                           .max_mod_revision = revision_flag(flags, "max-mod-rev"),
                           .min_create_revision = revision_flag(flags, "min-create-rev"),
                           .max_create_revision = revision_flag(flags, "max-create-rev")};
  if (options.max_create_revision > 0 && options.min_create_revision > options.max_create_revision)
    return bad_feature(fmt::format("getMinCreateRev(={}) > getMaxCreateRev(={})",
                                   options.min_create_revision, options.max_create_revision));
  if (options.max_mod_revision > 0 && options.min_mod_revision > options.max_mod_revision)
    return bad_feature(fmt::format("getMinModRev(={}) > getMaxModRev(={})",
                                   options.min_mod_revision, options.max_mod_revision));
  return options;
}

namespace {

// Some flags work only with one output format.
std::optional<Exit> check_format(const FlagValues& flags) {
  const auto format = flags.text("write-out");
  if (flags.on("count-only") && format != "fields")
    return bad_arguments("--count-only is only for `--write-out=fields`");
  if (flags.on("print-value-only") && format != "simple")
    return bad_arguments("print-value-only is only for `--write-out=simple`");
  return std::nullopt;
}

// Large, because each page costs a member extra work.
constexpr std::size_t kPageBytes = 64U << 20U;
// How much memory a member may use for one response. etcdctl sets no limit.
constexpr std::size_t kMaxSinglePage = 256U << 20U;
// Short, because the status is only needed for an optimisation.
constexpr std::chrono::seconds kSizeTimeout{1};

// Whether any range fits into one response, because the whole database does.
Task<bool> has_small_database(CommandContext& context) {
  etcd::Maintenance maintenance(context.cluster());
  const auto soon = std::min(context.deadline(), std::chrono::steady_clock::now() + kSizeTimeout);
  const auto status = co_await maintenance.status(soon);
  if (!status || status->db_size_in_use() <= 0) co_return false;
  const auto limit = std::min(kMaxSinglePage, context.connection_options().max_message);
  co_return static_cast<std::size_t>(status->db_size_in_use()) <= limit;
}

// Prints keys as they arrive, so that memory use does not depend on their number.
Task<Exit> print_parts(CommandContext& context, etcd::GetOptions options, Printer& printer) {
  auto deadline = context.deadline();
  const auto page = std::min(kPageBytes, context.connection_options().max_message / 2);
  const bool whole = options.limit <= 0;
  etcd::RangePages range(context.cluster(), std::move(options), page);
  if (whole) {
    const bool small = co_await has_small_database(context);
    if (small) range.fetch_in_one_page();
  }
  wire::RangeResponse keys;
  RangePart part{.first = true, .last = false};
  while (!part.last) {
    const auto arrived = co_await range.next_part(&keys, deadline);
    if (!arrived) co_return failed(arrived.error());
    part.last = range.done();
    printer.get(keys, part);
    if (!printer.error().empty()) break;
    if (!printer.flush()) co_return output_closed();
    part.first = false;
    deadline = context.deadline();
  }
  co_return printed(printer);
}

Task<Exit> print_from_file(const recovery::DatabaseFile& file, etcd::GetOptions options,
                           Printer& printer) {
  KeyPages pages(file, std::move(options));
  for (bool first = true; !pages.done() && printer.error().empty(); first = false) {
    const auto page = co_await pages.next(Deadline::max());
    if (!page) co_return failed(page.error());
    printer.get(*page, {.first = first, .last = pages.done()});
    if (!printer.flush()) co_return output_closed();
  }
  co_return printed(printer);
}

}  // namespace

Task<Exit> run_get(CommandContext& context, const Request& request, Printer& printer) {
  auto options = parse_get(request);
  if (!options) co_return std::move(options).error();
  if (auto error = check_format(request.flags)) co_return *std::move(error);
  if (request.file) co_return co_await print_from_file(*request.file, *std::move(options), printer);
  if (etcd::RangePages::can_page(*options))
    co_return co_await print_parts(context, *std::move(options), printer);
  etcd::Kv kv(context.cluster());
  auto reply = co_await kv.get(*std::move(options), context.deadline());
  if (!reply) co_return failed(reply.error());
  printer.get(*reply, RangePart{});
  co_return printed(printer);
}

}  // namespace etcdmon::ctl

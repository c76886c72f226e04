// `ctl make-mirror`.
#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "ctl/commands/arguments.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/context/command_context.hpp"
#include "etcd/errors.hpp"
#include "etcd/range_pages.hpp"
#include "etcd/watch.hpp"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::ctl {

namespace {

constexpr std::chrono::seconds kReportInterval{30};
// By default, etcd rejects requests above 1.5 MiB.
constexpr std::size_t kMaxBatchBytes = 1U << 20U;

/// Replaces the prefix of keys.
struct KeyMapping {
  std::string from{};
  std::string to{};

  std::string operator()(const std::string& key) const {
    return from == to ? key : to + key.substr(std::min(key.size(), from.size()));
  }
};

// Removes the second half of the operations, and returns it.
wire::TxnRequest split_off_half(wire::TxnRequest& request) {
  wire::TxnRequest half;
  auto& operations = *request.mutable_success();
  const int first = operations.size() / 2;
  for (int i = first; i < operations.size(); ++i) half.add_success()->Swap(operations.Mutable(i));
  operations.DeleteSubrange(first, operations.size() - first);
  return half;
}

// Collects puts and deletes, and sends them to the destination in idempotent transactions. One that
// is too large for the destination is sent in parts.
class Destination {
 public:
  Destination(CommandContext& context, etcd::ClusterConnection& connection,
              std::size_t max_operations)
      : context_(context), kv_(connection), max_operations_(max_operations) {}

  /// The size of the pending transaction.
  std::size_t pending_bytes() const { return pending_bytes_; }
  Task<Result<void>> put(std::string key, std::string value) {
    pending_bytes_ += key.size() + value.size();
    auto& put = *next_.add_success()->mutable_request_put();
    put.set_key(std::move(key));
    put.set_value(std::move(value));
    return flush_when(static_cast<std::size_t>(next_.success_size()) >= max_operations_);
  }
  Task<Result<void>> remove(std::string key) {
    next_.add_success()->mutable_request_delete_range()->set_key(std::move(key));
    return flush_when(static_cast<std::size_t>(next_.success_size()) >= max_operations_);
  }
  Task<Result<void>> flush() { return flush_when(next_.success_size() > 0); }
  std::shared_ptr<const std::int64_t> total() const { return total_; }

 private:
  Task<Result<void>> flush_when(bool due) {
    if (!due) co_return Result<void>{};
    pending_bytes_ = 0;
    std::vector<wire::TxnRequest> unsent;  // the next one is the last
    unsent.push_back(std::exchange(next_, {}));
    while (!unsent.empty()) {
      auto request = unsent.back();
      const auto reply = co_await kv_.idempotent_txn(std::move(request), context_.deadline());
      if (!reply && etcd::is_too_large(reply.error()) && unsent.back().success_size() > 1) {
        auto second = split_off_half(unsent.back());
        unsent.insert(unsent.end() - 1, std::move(second));
        continue;
      }
      if (!reply) co_return with_context(reply.error(), "writing to the destination");
      *total_ += reply->responses_size();
      unsent.pop_back();
    }
    co_return Result<void>{};
  }

  CommandContext& context_;
  etcd::Kv kv_;
  std::size_t max_operations_;
  wire::TxnRequest next_;
  std::size_t pending_bytes_ = 0;
  std::shared_ptr<std::int64_t> total_ = std::make_shared<std::int64_t>(0);
};

// Copies all existing keys. Returns the revision at which they were read.
Task<Result<std::int64_t>> copy_existing(CommandContext& context, etcd::KeyRange range,
                                         const KeyMapping& mapping, Destination& destination) {
  etcd::GetOptions options{.range = std::move(range)};
  etcd::RangePages pages(context.cluster(), std::move(options));
  std::int64_t revision = 0;
  while (!pages.done()) {
    auto page = co_await pages.next(context.deadline());
    if (!page) co_return std::move(page).error();
    if (revision == 0) revision = (*page)->header().revision();
    for (auto& kv : *(*page)->mutable_kvs()) {
      if (destination.pending_bytes() + kv.key().size() + kv.value().size() > kMaxBatchBytes) {
        const auto flushed = co_await destination.flush();
        if (!flushed) co_return flushed.error();
      }
      auto key = mapping(kv.key());
      const auto put = co_await destination.put(std::move(key), std::move(*kv.mutable_value()));
      if (!put) co_return put.error();
    }
  }
  const auto flushed = co_await destination.flush();
  if (!flushed) co_return flushed.error();
  co_return revision;
}

// Copies changes until an error. Each revision is a transaction of its own if the destination
// accepts its size.
Task<Result<void>> copy_changes(CommandContext& context, etcd::WatchOptions options,
                                const KeyMapping& mapping, Destination& destination) {
  etcd::Watch watch(context.cluster(), std::move(options));
  std::int64_t last = 0;
  for (;;) {
    auto response = co_await watch.next();
    if (!response) co_return std::move(response).error();
    for (const auto& event : response->events()) {
      // Keeps transactions atomic in the destination, and keys unique in each transaction.
      if (event.kv().mod_revision() != std::exchange(last, event.kv().mod_revision())) {
        const auto flushed = co_await destination.flush();
        if (!flushed) co_return flushed;
      }
      auto key = mapping(event.kv().key());
      auto change = event.type() == wire::Event::DELETE
                        ? destination.remove(std::move(key))
                        : destination.put(std::move(key), event.kv().value());
      const auto changed = co_await std::move(change);
      if (!changed) co_return changed;
    }
    const auto flushed = co_await destination.flush();
    if (!flushed) co_return flushed;
  }
}

// Like etcdctl, prints the number of copied keys.
Task<> report_total(std::shared_ptr<const std::int64_t> total, Printer& printer) {
  for (;;) {
    co_await async::sleep_for(kReportInterval);
    printer.line(std::to_string(*total));
    printer.flush();
  }
}

Task<Result<void>> mirror(CommandContext& context, const Request& request,
                          const KeyMapping& mapping, Destination& destination) {
  const auto& flags = request.flags;
  auto range = etcd::KeyRange::prefix(flags.text("prefix"));
  auto revision = std::max<std::int64_t>(0, flags.number("rev") - 1);
  if (revision == 0) {
    const auto copied = co_await copy_existing(context, range, mapping, destination);
    if (!copied) co_return copied.error();
    revision = *copied;
  }
  etcd::WatchOptions options{.range = std::move(range),
                             .start_revision = revision + 1,
                             .fragment = etcd::needs_fragments(context.connection_options())};
  co_return co_await copy_changes(context, std::move(options), mapping, destination);
}

}  // namespace

Task<Exit> run_make_mirror(CommandContext& context, const Request& request, Printer& printer) {
  if (request.arguments.size() != 1)
    co_return bad_arguments("make-mirror takes one destination argument");
  const auto& flags = request.flags;
  if (flags.on("no-dest-prefix") && !flags.text("dest-prefix").empty())
    co_return bad_arguments(
        "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one");
  const auto connection = co_await context.connect_to_destination(request);
  if (!connection) co_return bad_arguments(connection.error().message);
  KeyMapping mapping{.from = flags.text("prefix"), .to = flags.text("dest-prefix")};
  if (mapping.to.empty() && !flags.on("no-dest-prefix")) mapping.to = mapping.from;
  const auto max_operations =
      static_cast<std::size_t>(std::max<std::int64_t>(1, flags.number("max-txn-ops")));
  Destination destination(context, **connection, max_operations);
  context.side_tasks().spawn("mirror total", report_total(destination.total(), printer));
  const auto ended = co_await mirror(context, request, mapping, destination);
  co_return failed(ended.error());
}

}  // namespace etcdmon::ctl

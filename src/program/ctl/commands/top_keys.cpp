// `ctl top-keys`: watches all changes for a while and reports them by prefix.
#include <memory>
#include <optional>

#include <fmt/format.h>

#include "async/event.hpp"
#include "base/units.hpp"
#include "ctl/analysis/prefix_changes.hpp"
#include "ctl/analysis/throttled_read.hpp"
#include "ctl/commands/arguments.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/context/command_context.hpp"
#include "etcd/watch.hpp"
#include "wire/watch.pb.h"

namespace etcdmon::ctl {

namespace {

using std::chrono::steady_clock;

constexpr std::chrono::minutes kMaxDuration{10};

/// Shared with the task that watches, because Ctrl-C may end either of them first.
struct ChangeCounter {
  ChangeCounter(etcd::ClusterConnection& connection, const KeyGrouping& grouping, bool fragment)
      : watch(connection, {.range = etcd::KeyRange::prefix(grouping.prefix), .fragment = fragment}),
        writes(grouping) {
    watch.on_interrupted([this](const Error& error) { last_error = error; });
  }

  etcd::Watch watch;
  WatchedWrites writes;
  std::optional<Error> failure{};
  std::optional<Error> last_error{};
  bool confirmed = false;  ///< the member has confirmed the watch
  async::Event over{};
};

Task<> count_changes(std::shared_ptr<ChangeCounter> counter) {
  for (;;) {
    const auto response = co_await counter->watch.next();
    if (!response) {
      counter->failure = response.error();
      counter->over.set();
      co_return;
    }
    counter->confirmed = true;
    counter->writes.add(*response, SystemClock{}.now().wall);
  }
}

// Ctrl-C ends the wait early, and the changes counted so far are still printed.
Task<> wait_for(ChangeCounter& counter, steady_clock::time_point end) {
  try {
    co_await counter.over.wait_until(end);
  } catch (const boost::system::system_error& error) {
    if (error.code() != asio::error::operation_aborted) throw;
  }
}

}  // namespace

Task<Exit> run_top_keys(CommandContext& context, const Request& request, Printer& printer) {
  if (request.arguments.size() > 1)
    co_return bad_arguments("top-keys command takes at most one prefix");
  const auto options = parse_report(request);
  if (!options) co_return options.error();
  const auto duration = request.flags.duration("duration");
  if (duration <= std::chrono::nanoseconds::zero() || duration > kMaxDuration)
    co_return bad_arguments("--duration must be greater than 0 and at most 10m");

  const auto member = co_await connect_to_follower(context);
  Terminal::note(fmt::format("For {}, {} will send every change with its value to this program.",
                             format_duration(duration), member.name));
  const auto counter = std::make_shared<ChangeCounter>(
      *member.connection, options->grouping, etcd::needs_fragments(context.connection_options()));
  const auto begun = steady_clock::now();
  context.side_tasks().spawn("top-keys", count_changes(counter));
  co_await wait_for(*counter, begun + duration);
  if (counter->failure) co_return failed(*counter->failure);
  if (!counter->confirmed && counter->last_error) co_return failed(*counter->last_error);
  const auto took = steady_clock::now() - begun;
  printer.line(to_text(counter->writes.tally(), options->top, took, options->format));
  const auto& total = counter->writes.tally().total;
  Terminal::note(fmt::format("The member sent {:.0f} changes, {}.", total.writes,
                             human_bytes(static_cast<std::uint64_t>(total.bytes))));
  co_return Exit{};
}

}  // namespace etcdmon::ctl

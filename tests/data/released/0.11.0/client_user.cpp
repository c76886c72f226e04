// Uses all that etcdmon/client.hpp and etcdmon/client/asio.hpp declared in this release.
//   client_user http://127.0.0.1:2379
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <functional>
#include <future>
#include <optional>
#include <stop_token>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <boost/asio/bind_executor.hpp>
#include <boost/asio/io_context.hpp>
#include <etcdmon/client.hpp>
#include <etcdmon/client/asio.hpp>

namespace {

using namespace etcdmon::client;
using namespace std::chrono_literals;

// Fails to compile where a member has another type.
template <class Expected, class Actual>
void same(const Actual&) {
  static_assert(std::is_same_v<Expected, Actual>);
}

Config configuration(const char* endpoint) {
  return {.endpoints = {endpoint},
          .timeout = 10'000ms,
          .dial_timeout = 2'000ms,
          .user = "",
          .password = "",
          .token = "",
          .ca_file = "",
          .cert_file = "",
          .key_file = "",
          .server_name = "",
          .insecure_skip_tls_verify = false,
          .run_callback = [](std::function<void()> callback) { callback(); }};
}

void use_errors() {
  for (const auto code :
       {ErrorCode::kInternal, ErrorCode::kInvalidArgument, ErrorCode::kUnavailable,
        ErrorCode::kTimeout, ErrorCode::kCancelled, ErrorCode::kUnauthenticated,
        ErrorCode::kPermissionDenied, ErrorCode::kNotFound, ErrorCode::kAlreadyExists,
        ErrorCode::kFailedPrecondition, ErrorCode::kCompacted, ErrorCode::kTooLarge,
        ErrorCode::kNoSpace, ErrorCode::kLocked, ErrorCode::kLeaseLost, ErrorCode::kFileError})
    std::printf("%s ", name_of(code));
  const Result<int> failed =
      Error{.code = ErrorCode::kLocked, .message = "locked", .outcome_unknown = false};
  try {
    failed.value();
  } catch (const CallFailed& call) {
    std::printf("%s\n", call.error().message.c_str());
  }
}

void use_keys(const Client& etcd) {
  const auto put =
      etcd.call(Put{.key = "a/1", .value = "x", .lease = 0, .return_previous = true}).value();
  same<std::int64_t>(put.revision);
  same<KeyValue>(put.previous);
  etcd.put("a/2", "y", 0).value();
  const auto read = etcd.call(Get{.key = "a/1", .revision = 0, .serializable = true}).value();
  for (const auto* text : {&read.key, &read.value}) same<std::string>(*text);
  for (const auto number : {read.create_revision, read.mod_revision, read.version, read.lease})
    same<std::int64_t>(number);
  const auto page = etcd.call(List{.range = KeyRange::prefix("a/"),
                                   .limit = 1,
                                   .revision = 0,
                                   .serializable = false,
                                   .keys_only = true})
                        .value();
  same<std::vector<KeyValue>>(page.kvs);
  same<std::int64_t>(page.count);
  same<std::int64_t>(page.revision);
  same<std::optional<List>>(page.next);
  for (const auto& range : {KeyRange("a/1", "a/3"), KeyRange::from("a/1"), KeyRange::all()})
    same<std::string>(etcd.list(range).value().kvs.at(0).key);

  const auto swap = etcd.swap(read, "z").value();
  same<bool>(swap.swapped);
  same<KeyValue>(swap.current);
  etcd.call(Swap{.read = swap.current, .value = "x", .lease = 0}).value();
  etcd.update("a/1", [](const KeyValue& current) { return current.value + "x"; }).value();
  const auto removed = etcd.call(Delete{.range = "a/2", .return_previous = true}).value();
  same<std::int64_t>(removed.revision);
  same<std::int64_t>(removed.deleted);
  same<std::vector<KeyValue>>(removed.previous);
  etcd.remove("a/2").value();
}

void use_transactions(const Client& etcd) {
  using Field = Compare::Field;
  using Relation = Compare::Relation;
  const auto read = etcd.get("a/1").value();
  Txn txn{.conditions = {Compare::exists("a/1"), Compare::missing("a/2"),
                         Compare::has_value("a/1", read.value), Compare::unchanged(read)},
          .then = {Get{"a/1"}, List{KeyRange::prefix("a/")}, Put{"a/3", "x"}, Delete{"a/2"}},
          .otherwise = {Get{"a/1"}}};
  for (const auto field : {Field::kVersion, Field::kCreateRevision, Field::kModRevision}) {
    for (const auto relation : {Relation::kGreater, Relation::kNotEqual})
      txn.conditions.push_back(
          {.range = "a/1", .field = field, .relation = relation, .number = 0, .value = ""});
  }
  txn.conditions.push_back({"a/1", Field::kLease, Relation::kEqual, 0, ""});
  txn.conditions.push_back({"a/1", Field::kValue, Relation::kLess, 0, "zz"});
  const auto done = etcd.call(txn).value();
  same<bool>(done.succeeded);
  same<std::int64_t>(done.revision);
  same<std::vector<KeyValue>>(done.responses.at(0).kvs);
  same<std::int64_t>(done.responses.at(1).count);
}

void use_watches(const Client& etcd) {
  auto watch = etcd.watch(KeyRange::prefix("a/")).value();
  const auto revision = etcd.put("a/4", "x").value().revision;
  const auto events = watch.next(10s).value();
  same<bool>(events.at(0).deleted);
  same<KeyValue>(events.at(0).kv);
  same<KeyValue>(events.at(0).previous);
  watch.on_change([](Result<std::vector<Event>>) {});
  watch.stop();
  auto past =
      etcd.call(OpenWatch{.range = "a/4", .start_revision = revision, .return_previous = true});
  past->next().value();
}

void use_leases_and_locks(const Client& etcd) {
  const auto granted = etcd.call(GrantLease{.ttl = 60s}).value();
  etcd.call(RevokeLease{.id = granted}).value();
  const auto lease = etcd.lease(10s).value();
  same<std::int64_t>(lease.id());
  same<std::stop_token>(lease.lost());
  etcd.call(OpenLease{.ttl = 10s}).value();
  const auto lock = etcd.lock("one").value();
  same<Compare>(lock.is_held());
  same<std::int64_t>(lock.revision());
  same<std::stop_token>(lock.lost());
  etcd.call(AcquireLock{.name = "two", .ttl = 10s, .value = "host"}).value();
}

void use_members(const Client& etcd, const std::string& endpoint) {
  const auto added =
      etcd.call(MemberAdd{.peer_urls = {"http://127.0.0.1:1"}, .learner = true}).value();
  same<std::uint64_t>(added.id);
  same<std::string>(added.name);
  same<std::vector<std::string>>(added.peer_urls);
  same<std::vector<std::string>>(added.client_urls);
  same<bool>(added.learner);
  if (etcd.call(MemberPromote{.id = added.id})) std::printf("promoted a learner without data\n");
  same<std::vector<Member>>(etcd.call(MemberRemove{.id = added.id}).value());
  same<std::vector<Member>>(etcd.call(MemberList{}).value());

  const auto status = etcd.call(Status{.endpoint = endpoint}).value();
  for (const auto id :
       {status.member_id, status.leader_id, status.raft_term, status.raft_applied_index})
    same<std::uint64_t>(id);
  for (const auto number : {status.revision, status.db_size, status.db_size_in_use})
    same<std::int64_t>(number);
  same<std::string>(status.version);
  same<bool>(status.learner);
  same<std::vector<std::string>>(status.errors);
  const auto health = etcd.call(Health{}).value().at(0);
  same<std::string>(health.endpoint);
  same<bool>(health.healthy);
  same<std::chrono::microseconds>(health.took);
  same<std::string>(health.reason);

  etcd.call(Compact{.revision = status.revision, .wait = true}).value();
  etcd.call(Defragment{.endpoint = endpoint}).value();
  const auto saved = etcd.call(SaveSnapshot{.path = "client_user.db",
                                            .endpoint = endpoint,
                                            .on_progress = [](std::uint64_t, std::uint64_t) {}});
  same<std::uint64_t>(saved->bytes);
}

void use_callbacks(const Client& etcd) {
  std::promise<bool> done;
  const Callback<KeyValue> callback = [&](Result<KeyValue> read) { done.set_value(!!read); };
  etcd.call(Get{"a/1"}, callback);
  done.get_future().get();
  etcd.within(5'000ms).async(Get{"a/1"}).get().value();
  std::stop_source stop;
  stop.request_stop();
  const auto cancelled = etcd.cancelled_by(stop.get_token()).get("a/1");
  std::printf("%s: %s\n", name_of(cancelled.error().code), cancelled.error().message.c_str());
}

void use_sorted_lists(const Client& etcd) {
  using By = SortedList::By;
  for (const auto by :
       {By::kKey, By::kVersion, By::kCreateRevision, By::kModRevision, By::kValue}) {
    same<Page>(etcd.call(SortedList{.range = KeyRange::prefix("sorted/"),
                                    .by = by,
                                    .descending = true,
                                    .limit = 1,
                                    .revision = 0,
                                    .serializable = false,
                                    .keys_only = false})
                   .value());
  }
}

void use_lease_times(const Client& etcd) {
  const auto time = etcd.call(LeaseTimeToLive{.id = 1, .return_keys = true}).value();
  same<bool>(time.exists);
  same<std::chrono::seconds>(time.remaining);
  same<std::chrono::seconds>(time.granted);
  same<std::vector<std::string>>(time.keys);
}

void use_elections(const Client& etcd) {
  const auto lock = etcd.call(AcquireLock{.name = "election", .value = "first"}).value();
  etcd.call(lock.proclaim("second")).value();
  same<KeyValue>(etcd.call(GetLeader{.name = "election"}).value());
  static_assert(std::is_same_v<decltype(std::declval<const Watch&>().revision()), std::int64_t>);
}

bool use_asio(const Client& etcd) {
  boost::asio::io_context loop;
  bool is_read = false;
  async_call(etcd, Get{"a"}, boost::asio::bind_executor(loop, [&is_read](Result<KeyValue> read) {
               is_read = !!read;
             }));
  loop.run();
  return is_read;
}

}  // namespace

int main(int, char** argv) {
  try {
    const Client etcd(configuration(argv[1]));
    use_errors();
    use_keys(etcd);
    use_transactions(etcd);
    use_watches(etcd);
    use_leases_and_locks(etcd);
    use_members(etcd, argv[1]);
    use_callbacks(etcd);
    use_sorted_lists(etcd);
    use_lease_times(etcd);
    use_elections(etcd);
    return use_asio(etcd) ? 0 : 1;
  } catch (const CallFailed& call) {
    std::fprintf(stderr, "%s: %s\n", name_of(call.error().code), call.error().message.c_str());
    return 1;
  }
}

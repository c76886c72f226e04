// client_calls.cpp: checks calls of the client library whose results the examples
// of docs/reference/client.md only print. Its argument is the URL of an etcd with one member; with
// `full` as the second one, the database of that etcd is full.
#include <chrono>
#include <iostream>
#include <string_view>

#include <etcdmon/client.hpp>

using namespace etcdmon::client;  // NOLINT(google-build-using-namespace)
using namespace std::chrono_literals;

static int failures = 0;
static void check(bool holds, const char* what) {
  if (holds) return;
  std::cerr << "client_calls: not true: " << what << '\n';
  ++failures;
}

static void elections(const Client& client) {
  check(!client.call(GetLeader{"leader"}).value().exists(), "no leader at first");
  const auto first = client.call(AcquireLock{"leader", 10s, "a"}).value();
  auto waiting = client.async(AcquireLock{"leader", 10s, "b"});
  check(client.call(first.proclaim("a2")).value().succeeded, "the leader changes its value");
  const auto leader = client.call(GetLeader{"leader"}).value();
  check(leader.value == "a2", "others see the new value");
  client.call(RevokeLease{leader.lease}).value();
  const auto second = waiting.get().value();
  check(client.call(GetLeader{"leader"}).value().value == "b", "the next client leads");
  check(!client.call(first.proclaim("a3")).value().succeeded, "the first one leads no more");
}

static void leases(const Client& client) {
  const auto id = client.call(GrantLease{60s}).value();
  client.put("leased", "", id).value();
  const auto lease = client.call(LeaseTimeToLive{id, true}).value();
  check(lease.exists && lease.granted == 60s && lease.remaining > 30s, "time to live");
  check(lease.keys == std::vector<std::string>{"leased"}, "keys of the lease");
  client.call(RevokeLease{id}).value();
  check(!client.call(LeaseTimeToLive{id}).value().exists, "a revoked lease does not exist");
}

static void order_and_progress(const Client& client) {
  auto watch = client.watch(KeyRange::prefix("/")).value();
  const auto start = watch.revision();
  for (const auto* key : {"/b", "/c", "/a"}) client.put(key, "").value();
  const SortedList newest{KeyRange::prefix("/"), SortedList::By::kCreateRevision, true, 2};
  const auto page = client.call(newest).value();
  check(
      page.count == 3 && page.kvs.size() == 2 && page.kvs[0].key == "/a" && page.kvs[1].key == "/c",
      "the newest keys first");
  const auto changes = watch.next(5s).value();
  check(watch.revision() == changes.back().kv.mod_revision, "revision after a change");
  auto again = client.call(OpenWatch{KeyRange::prefix("/"), start + 1}).value();
  check(again.next(5s).value().at(0).kv.key == "/b", "a watch from there on misses no change");
}

static void alarms(const Client& client) {
  check(client.put("a", "1").error().code == ErrorCode::kNoSpace, "a full database refuses writes");
  const auto disarmed = client.call(DisarmAlarms{}).value();
  check(disarmed.size() == 1 && disarmed[0].type == Alarm::Type::kNoSpace, "ends the alarm");
  check(client.call(AlarmList{}).value().empty(), "no alarm is left");
}

int main(int argc, char** argv) {
  const Client client({.endpoints = {argv[1]}});
  if (argc > 2 && std::string_view(argv[2]) == "full") {
    alarms(client);
  } else {
    elections(client);
    leases(client);
    order_and_progress(client);
  }
  return failures == 0 ? 0 : 1;
}

// Uses what this release added to etcdmon/client.hpp and etcdmon/client/asio.hpp.
//   client_user http://127.0.0.1:2379
#include <chrono>
#include <cstdint>
#include <cstdio>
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
    const Client etcd(Config{.endpoints = {argv[1]}, .timeout = 10'000ms});
    use_sorted_lists(etcd);
    use_lease_times(etcd);
    use_elections(etcd);
    return use_asio(etcd) ? 0 : 1;
  } catch (const CallFailed& call) {
    std::fprintf(stderr, "%s: %s\n", name_of(call.error().code), call.error().message.c_str());
    return 1;
  }
}

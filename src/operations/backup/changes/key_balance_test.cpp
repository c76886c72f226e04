#include "backup/changes/key_balance.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "snapshot/testing/model_store.hpp"

namespace etcdmon::backup {
namespace {

// A cluster with 100 lasting keys, whose revisions are one second apart.
struct BalancedStore {
  BalancedStore() { fill("/app/", 100); }

  void fill(const std::string& prefix, int count, std::int64_t lease = 0) {
    std::vector<snapshot::test::ModelStore::Write> writes;
    for (int i = 0; i < count; ++i) writes.push_back({fmt::format("{}{}", prefix, i), "v", lease});
    store.commit(writes);
  }
  void wait(int seconds) {
    for (int i = 0; i < seconds; ++i) store.put("/registry/leases/clock", "v");
  }
  void drain(const std::string& prefix, int after_seconds) {
    fill(prefix, 200);
    wait(after_seconds);
    store.delete_prefix(prefix);
  }
  void back_up() {
    backup = store.snapshot();
    first = store.revision() + 1;
  }
  // "30 of 100", "undone" or "none".
  std::string deletion() const {
    const auto segment = store.segment(first, store.revision());
    const auto middle = (first + store.revision()) / 2;
    KeyBalance balance;
    balance.add(segment, middle + 1, store.revision());
    balance.add(segment, first, middle);
    const auto found = balance.find(snapshot::KeyLog::read(backup).value()).value();
    if (found && found->is_undone()) return "undone";
    return found ? fmt::format("{} of {}", found->keys, found->keys_before) : "none";
  }

  snapshot::test::ModelStore store;
  std::string backup;
  std::int64_t first = 0;
};

TEST(KeyBalance, HasTheExceptionsOfKeysDeleted) {
  using Steps = void (*)(BalancedStore&);
  constexpr Steps kNothing = [](BalancedStore&) {};
  const struct {
    const char* name;
    Steps before_backup;
    Steps after_backup;
    const char* deletion;
  } table[] = {
      {"an accident", kNothing, [](BalancedStore& s) { s.store.delete_prefix("/app/"); },
       "100 of 100"},
      {"too few", kNothing, [](BalancedStore& s) { s.store.delete_prefix("/app/1"); }, "none"},
      {"leases of the backup", [](BalancedStore& s) { s.fill("/locks/", 500, 7); },
       [](BalancedStore& s) { s.store.expire(7); }, "none"},
      {"later leases", kNothing,
       [](BalancedStore& s) {
         s.fill("/locks/", 500, 7);
         s.wait(400);
         s.store.expire(7);
       },
       "none"},
      {"an accident among many leases", [](BalancedStore& s) { s.fill("/locks/", 500, 7); },
       [](BalancedStore& s) { s.store.delete_prefix("/"); }, "100 of 100"},
      {"pods", [](BalancedStore& s) { s.fill("/registry/pods/shop/", 500); },
       [](BalancedStore& s) { s.store.delete_prefix("/registry/pods/"); }, "none"},
      {"a queue that drains at once", kNothing, [](BalancedStore& s) { s.drain("/jobs/", 200); },
       "none"},
      {"keys that stayed for longer", kNothing, [](BalancedStore& s) { s.drain("/jobs/", 400); },
       "200 of 300"},
      {"an accident while a queue is full", kNothing,
       [](BalancedStore& s) {
         s.fill("/jobs/", 200);
         s.store.delete_prefix("/");
       },
       "300 of 300"},
      {"the same accident twice", kNothing,
       [](BalancedStore& s) {
         for (const auto* const batch : {"/jobs/a/", "/jobs/b/"}) s.drain(batch, 400);
       },
       "200 of 300"},
      {"a regular queue", kNothing,
       [](BalancedStore& s) {
         for (const auto* const batch : {"/jobs/a/", "/jobs/b/", "/jobs/c/"}) s.drain(batch, 400);
       },
       "none"},
      {"an accident between its runs", kNothing,
       [](BalancedStore& s) {
         for (const auto* const batch : {"/jobs/a/", "/other/", "/jobs/b/", "/jobs/c/"})
           s.drain(batch, 400);
       },
       "200 of 300"},
      {"three falls in a row",
       [](BalancedStore& s) {
         for (const auto* const part : {"/app/a/", "/app/b/", "/app/c/"}) s.fill(part, 200);
       },
       [](BalancedStore& s) {
         for (const auto* const part : {"/app/a/", "/app/b/", "/app/c/"}) {
           s.store.delete_prefix(part);
           s.wait(400);
         }
       },
       "200 of 700"},
      {"other keys in their place", kNothing,
       [](BalancedStore& s) {
         s.store.delete_prefix("/app/");
         s.fill("/app/new", 150);
       },
       "100 of 100"},
      {"all but one are back", kNothing,
       [](BalancedStore& s) {
         s.store.delete_prefix("/app/");
         s.fill("/app/", 99);
         s.fill("/other/", 10);
       },
       "100 of 100"},
      {"undone, beside a queue", kNothing,
       [](BalancedStore& s) {
         s.fill("/jobs/", 5);
         s.store.delete_prefix("/jobs/");
         s.store.delete_prefix("/app/");
         s.fill("/app/", 100);
         s.wait(400);
         s.store.delete_prefix("/app/1");
       },
       "undone"},
      {"undone, and deleted again at once", kNothing,
       [](BalancedStore& s) {
         s.store.delete_prefix("/app/");
         s.fill("/app/", 100);
         s.store.delete_prefix("/app/");
       },
       "100 of 100"},
      {"a larger one was undone", [](BalancedStore& s) { s.fill("/shop/", 50); },
       [](BalancedStore& s) {
         s.store.delete_prefix("/app/");
         s.fill("/app/", 100);
         s.wait(400);
         s.store.delete_prefix("/shop/");
       },
       "50 of 150"},
  };
  for (const auto& row : table) {
    BalancedStore cluster;
    row.before_backup(cluster);
    cluster.back_up();
    row.after_backup(cluster);
    EXPECT_EQ(cluster.deletion(), row.deletion) << row.name;
  }
}

}  // namespace
}  // namespace etcdmon::backup

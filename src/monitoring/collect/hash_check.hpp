// collect/hash_check.hpp: compares the data of the members.
#pragma once

#include <vector>

#include "base/log.hpp"
#include "collect/member_watches.hpp"

namespace etcdmon::collect {

/// Asks every voter for HashKV at one revision. HashKV scans the database and may block clients, so
/// the check runs only while all voters are healthy and run the same version, and only on databases
/// of at most 2 GiB.
///
/// Threads: the loop only.
class HashCheck {
 public:
  explicit HashCheck(const Logger& logger) : logger_(logger) {}

  bool running() const { return running_; }
  /// The watches keep the hashes.
  Task<> run(std::vector<WatchPtr> watches);

 private:
  Task<> compare(std::vector<WatchPtr> voters);

  Logger logger_;
  bool running_ = false;
};

}  // namespace etcdmon::collect

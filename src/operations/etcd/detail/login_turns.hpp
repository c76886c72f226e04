// etcd/detail/login_turns.hpp: which of the coroutines that need a token may log in.
#pragma once

#include <set>
#include <string>

#include "async/event.hpp"
#include "etcd/client.hpp"

namespace etcdmon::etcd {

/// One login runs at a time. But a member without a leader never completes its login, so after
/// some seconds one may begin at another member.
class LoginTurns {
 public:
  /// Marks a login at `address` as in progress, until it ends or is cancelled.
  class Turn {
   public:
    Turn(LoginTurns& turns, const std::string& address);
    ~Turn();
    Turn(const Turn&) = delete;
    Turn& operator=(const Turn&) = delete;

   private:
    LoginTurns& turns_;
    std::multiset<std::string>::iterator entry_;
  };

  /// Waits until a login at `address` may begin, or until another login has changed `token`.
  /// Returns false if neither happens before `deadline`.
  Task<bool> wait(std::string address, const std::string& token, Deadline deadline);

 private:
  std::multiset<std::string> in_progress_;  ///< addresses of members
  SteadyTime last_began_{};
  async::Event ended_;
};

}  // namespace etcdmon::etcd

// os/posix/saved_handlers.hpp: restores signal handlers.
#pragma once

#include <csignal>
#include <map>
#include <vector>

namespace etcdmon::os::posix {

class SavedHandlers {
 public:
  explicit SavedHandlers(const std::vector<int>& signals) {
    for (const int number : signals) ::sigaction(number, nullptr, &saved_[number]);
  }
  ~SavedHandlers() {
    for (const auto& [number, action] : saved_) ::sigaction(number, &action, nullptr);
  }
  SavedHandlers(const SavedHandlers&) = delete;
  SavedHandlers& operator=(const SavedHandlers&) = delete;

 private:
  std::map<int, struct sigaction> saved_;
};

}  // namespace etcdmon::os::posix

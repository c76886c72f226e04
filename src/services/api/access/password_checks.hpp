// api/access/password_checks.hpp: passwords that are being verified, so that parallel requests with
// the same credentials share one check.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "async/event.hpp"
#include "auth/authenticator.hpp"

namespace etcdmon::api {

/// Threads: the loop only.
class PasswordChecks {
 public:
  struct Check {
    async::Event done;
    std::optional<auth::Refusal> refusal;  ///< nullopt: it succeeded or was cancelled
  };

  /// Held by the request that verifies the password. Its end wakes the others.
  class Running {
   public:
    /// `credentials` is the request's Authorization header.
    Running(PasswordChecks& checks, std::string_view credentials)
        : checks_(checks),
          entry_(checks.running_.emplace(credentials, std::make_shared<Check>()).first),
          check_(entry_->second) {}
    ~Running() {
      checks_.running_.erase(entry_);
      check_->done.set();
    }
    Running(const Running&) = delete;
    Running& operator=(const Running&) = delete;

    void refuse(const auth::Refusal& refusal) { check_->refusal = refusal; }

   private:
    PasswordChecks& checks_;
    std::map<std::string, std::shared_ptr<Check>, std::less<>>::iterator entry_;
    std::shared_ptr<Check> check_;
  };

  /// nullptr: no request verifies these credentials.
  std::shared_ptr<Check> find(std::string_view credentials) const {
    const auto found = running_.find(credentials);
    return found == running_.end() ? nullptr : found->second;
  }

 private:
  std::map<std::string, std::shared_ptr<Check>, std::less<>> running_;
};

}  // namespace etcdmon::api

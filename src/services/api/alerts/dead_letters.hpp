// api/alerts/dead_letters.hpp: endpoints for dead letters: notifications that could not be
// delivered.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "api/http/http_router.hpp"
#include "async/task.hpp"
#include "base/result.hpp"
#include "store/outbox.hpp"

namespace etcdmon::api {

/// Threads: the loop only.
class DeadLetterService {
 public:
  virtual ~DeadLetterService() = default;

  /// Newest first.
  virtual Task<Result<std::vector<store::DeadLetter>>> dead_letters(std::size_t limit) = 0;
  /// Returns it to the queue. Errors: kNotFound.
  virtual Task<Result<void>> retry_dead_letter(std::string id) = 0;
  /// Deletes it. Errors: kNotFound.
  virtual Task<Result<void>> drop_dead_letter(std::string id) = 0;
};

/// Lifetime: outlives the router that it was added to; so does the service.
class DeadLetters {
 public:
  explicit DeadLetters(DeadLetterService& service) : service_(service) {}

  void add_to(HttpRouter& router);

 private:
  Task<net::Response> list(const net::Request& request);
  Task<net::Response> retry(const net::Request& request, std::string id);
  Task<net::Response> drop(const net::Request& request, std::string id);

  DeadLetterService& service_;
};

}  // namespace etcdmon::api

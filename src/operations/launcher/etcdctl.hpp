// launcher/etcdctl.hpp: runs etcdctl and parses its output.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"
#include "base/secret.hpp"

namespace etcdmon::launcher {

/// A row of `etcdctl member list`.
struct ListedMember {
  MemberId id;
  bool started = false;
  std::string name{};
  std::string peer_url{};
  std::string client_url{};
  bool learner = false;
};

/// Errors:   kUnknown: etcdctl failed, with its message; kDeadlineExceeded; errors of starting it.
/// Lifetime: must outlive its coroutines.
class Etcdctl {
 public:
  struct Options {
    std::string program{};
    std::vector<std::string> command{};  ///< prefix of the command line: nsenter
    std::string ca{};                    ///< empty: plain HTTP, or the system's authorities
    std::string cert{};                  ///< empty: no client certificate
    std::string key{};
  };

  explicit Etcdctl(Options options) : options_(std::move(options)) {}

  /// Sets the login for all further calls.
  void log_in(std::string user, Secret password);

  /// Returns the output of `etcdctl ARGS`.
  Task<Result<std::string>> run(std::vector<std::string> endpoints, std::vector<std::string> args,
                                std::string input, Deadline deadline);
  /// Repeats the command while it fails with a message that contains `while_said`.
  Task<Result<void>> retry(std::vector<std::string> endpoints, std::vector<std::string> args,
                           std::string retryable_error, Deadline deadline);

  Task<Result<std::vector<ListedMember>>> member_list(std::vector<std::string> endpoints,
                                                      Deadline deadline);
  /// Whether the member at this endpoint is the leader.
  Task<Result<bool>> leads(std::string endpoint, Deadline deadline);

 private:
  Options options_;
  std::string user_{};
  Secret password_{};
};

/// The rows of `etcdctl member list`, whose fields are separated by commas.
Result<std::vector<ListedMember>> read_member_list(std::string_view text);
/// Whether the member is the leader, from the JSON of `etcdctl endpoint status` for it. The columns
/// of the plain text differ between versions.
Result<bool> read_leadership(std::string_view status);

}  // namespace etcdmon::launcher

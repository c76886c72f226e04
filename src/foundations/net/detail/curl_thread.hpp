// net/detail/curl_thread.hpp: runs libcurl's multi interface on its own thread.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <unordered_map>
#include <vector>

#include "async/one_shot.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "net/detail/curl.hpp"
#include "net/transfer_trace.hpp"

namespace etcdmon::net::detail {

/// One transfer with its request and result. Its easy handle is created, run and closed on the curl
/// thread; the loop gets the transfer back when it has ended.
struct Transfer {
  /// Sets the options of a new handle. Runs on the curl thread; data that the options refer to must
  /// be in the transfer.
  std::function<void(Transfer& transfer, CURL* handle)> prepare;
  Deadline deadline;
  std::size_t max_response_body = 64 << 10;

  std::string sent;      ///< the body, if it is read from here
  std::size_t read = 0;  ///< how much of it has been read
  curl_slist* headers = nullptr;
  curl_slist* recipients = nullptr;
  curl_slist* connect_to = nullptr;

  CURLcode code = CURLE_OK;
  long status = 0;  ///< HTTP status, or the last SMTP reply code
  long os_error = 0;
  std::string answer;  ///< the body, truncated to max_response_body
  std::vector<std::pair<std::string, std::string>> answer_headers;  ///< names in lower case
  std::string smtp_refusal;  ///< the last SMTP reply with a code of 400 or more
  char error[CURL_ERROR_SIZE] = {};
  bool too_long = false;

  /// When each step was completed, in microseconds since the start; 0: never.
  struct Times {
    curl_off_t resolved = 0;
    curl_off_t connected = 0;
    curl_off_t secured = 0;
    curl_off_t ready = 0;  ///< logged in, if there is a login
    curl_off_t ended = 0;
  };
  Times times;
  std::string peer;  ///< "10.0.0.7:443"; empty: never connected

  Transfer() = default;
  ~Transfer();
  Transfer(const Transfer&) = delete;
  Transfer& operator=(const Transfer&) = delete;
};
using TransferPtr = std::shared_ptr<Transfer>;

class CurlThread {
 public:
  explicit CurlThread(Executor executor);
  ~CurlThread();
  CurlThread(const CurlThread&) = delete;
  CurlThread& operator=(const CurlThread&) = delete;

  /// Runs the transfer to its end; the results are in the transfer. Cancel: drops it at once.
  Task<> run(TransferPtr transfer);

 private:
  struct Call;
  using CallPtr = std::shared_ptr<Call>;

  void serve();
  void take_new();
  void end(CURL* handle, CURLcode code);

  Executor executor_;
  CURLM* multi_ = nullptr;
  std::unordered_map<CURL*, CallPtr> running_;  // used by the curl thread only
  std::mutex mutex_;                            // guards the following members
  std::vector<CallPtr> added_;
  bool stopping_ = false;
  std::thread thread_;
};

/// The steps of a transfer that has ended. `answer` is the server's message.
struct TransferSummary {
  std::string doing;  ///< "POST https://hooks.slack.com"
  bool logs_in = false;
  std::string answer;
  std::string failure;  ///< empty: there was an answer
};
void append_steps(TransferTrace& steps, const Transfer& transfer, const TransferSummary& summary);

/// The error of a failed transfer, without secrets. `doing` describes the request.
Error curl_error(const Transfer& transfer, const std::string& doing);

}  // namespace etcdmon::net::detail

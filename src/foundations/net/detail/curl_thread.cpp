#include "net/detail/curl_thread.hpp"

#include <algorithm>
#include <atomic>
#include <cctype>
#include <limits>
#include <string_view>
#include <utility>

#include <boost/asio/post.hpp>
#include <fmt/format.h>

#include "base/ascii_case.hpp"
#include "base/assert.hpp"
#include "os/error.hpp"
#include "os/process.hpp"
#include "os/signals.hpp"

namespace etcdmon::net::detail {

namespace {

constexpr int kPollMilliseconds = 1'000;

std::size_t take_body(char* data, std::size_t size, std::size_t count, void* user) {
  auto& transfer = *static_cast<Transfer*>(user);
  const auto room = transfer.max_response_body - transfer.answer.size();
  const auto bytes = size * count;
  transfer.answer.append(data, std::min(bytes, room));
  // Ignores the rest of a long response; the part that arrived is enough.
  if (bytes > room) transfer.too_long = true;
  return bytes > room ? 0 : bytes;
}

// All lines of a reply but the last have a dash after the code. They are joined by spaces.
void add_smtp_refusal(std::string& refusal, std::string_view line) {
  constexpr std::size_t kCode = 3;
  constexpr std::size_t kMaxRefusal = 2'000;
  line = line.substr(0, line.find_last_not_of("\r\n") + 1);
  const bool continues = refusal.size() > kCode && refusal[kCode] == '-' && line.size() > kCode;
  if (!continues) {
    refusal = line;
    return;
  }
  refusal[kCode] = line[kCode];
  if (refusal.size() < kMaxRefusal) refusal.append(" ").append(line.substr(kCode + 1));
}

std::size_t take_header(char* data, std::size_t size, std::size_t count, void* user) {
  auto& transfer = *static_cast<Transfer*>(user);
  std::string_view line(data, size * count);
  if (line.starts_with("HTTP/")) transfer.answer_headers.clear();
  // libcurl passes replies of SMTP servers as headers; no header name begins with a digit.
  if (line.starts_with('4') || line.starts_with('5') || line.starts_with("334 "))
    add_smtp_refusal(transfer.smtp_refusal, line);
  const auto colon = line.find(':');
  if (colon != std::string_view::npos && transfer.answer_headers.size() < 100) {
    auto value = line.substr(colon + 1);
    while (!value.empty() && std::isspace(static_cast<unsigned char>(value.front())) != 0)
      value.remove_prefix(1);
    while (!value.empty() && std::isspace(static_cast<unsigned char>(value.back())) != 0)
      value.remove_suffix(1);
    transfer.answer_headers.emplace_back(to_lower(line.substr(0, colon)), value);
  }
  return size * count;
}

std::size_t give_body(char* into, std::size_t size, std::size_t count, void* user) {
  auto& transfer = *static_cast<Transfer*>(user);
  const auto bytes = transfer.sent.copy(into, size * count, transfer.read);
  transfer.read += bytes;
  return bytes;
}

void set_common(Transfer& transfer, CURL* handle) {
  set_option(handle, CURLOPT_NOSIGNAL, 1L);
  // Otherwise ending a transfer would wait for its name lookup, and all other transfers with it.
  set_option(handle, CURLOPT_QUICK_EXIT, 1L);
  set_option(handle, CURLOPT_ERRORBUFFER, transfer.error);
  set_option(handle, CURLOPT_WRITEFUNCTION, &take_body);
  set_option(handle, CURLOPT_WRITEDATA, &transfer);
  set_option(handle, CURLOPT_HEADERFUNCTION, &take_header);
  set_option(handle, CURLOPT_HEADERDATA, &transfer);
  set_option(handle, CURLOPT_READFUNCTION, &give_body);
  set_option(handle, CURLOPT_READDATA, &transfer);
  set_option(handle, CURLOPT_FOLLOWLOCATION, 0L);
  set_option(handle, CURLOPT_SSLVERSION, static_cast<long>(CURL_SSLVERSION_TLSv1_2));
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(transfer.deadline -
                                                                 std::chrono::steady_clock::now());
  const auto milliseconds =
      static_cast<long>(std::clamp<std::int64_t>(left.count(), 1, std::numeric_limits<int>::max()));
  set_option(handle, CURLOPT_TIMEOUT_MS, milliseconds);
  set_option(handle, CURLOPT_CONNECTTIMEOUT_MS, milliseconds);
}

void record_times(Transfer& transfer, CURL* handle) {
  auto& times = transfer.times;
  curl().easy_getinfo(handle, CURLINFO_NAMELOOKUP_TIME_T, &times.resolved);
  curl().easy_getinfo(handle, CURLINFO_CONNECT_TIME_T, &times.connected);
  curl().easy_getinfo(handle, CURLINFO_APPCONNECT_TIME_T, &times.secured);
  curl().easy_getinfo(handle, CURLINFO_PRETRANSFER_TIME_T, &times.ready);
  curl().easy_getinfo(handle, CURLINFO_TOTAL_TIME_T, &times.ended);
  const char* address = nullptr;
  long port = 0;
  curl().easy_getinfo(handle, CURLINFO_PRIMARY_IP, &address);
  curl().easy_getinfo(handle, CURLINFO_PRIMARY_PORT, &port);
  if (address == nullptr || *address == '\0' || times.connected == 0) return;
  const bool v6 = std::string_view(address).find(':') != std::string_view::npos;
  transfer.peer = v6 ? fmt::format("[{}]:{}", address, port) : fmt::format("{}:{}", address, port);
}

}  // namespace

void append_steps(TransferTrace& steps, const Transfer& transfer, const TransferSummary& summary) {
  using std::chrono::microseconds;
  const auto& times = transfer.times;
  steps.push_back({.name = "send", .detail = summary.doing});
  curl_off_t before = 0;
  // False: the transfer has already ended.
  const auto step = [&](const char* name, curl_off_t at, const std::string& detail) {
    const bool ok = at > 0;
    steps.push_back({.name = name,
                     .ok = ok,
                     .took = microseconds((ok ? at : times.ended) - before),
                     .detail = ok ? detail : summary.failure});
    before = at;
    return ok;
  };
  const bool failed = !summary.failure.empty();
  if (!step("resolve", times.resolved, {})) return;
  if (!step("connect", times.connected, transfer.peer)) return;
  const bool refused_tls =
      transfer.code == CURLE_PEER_FAILED_VERIFICATION || transfer.code == CURLE_SSL_CONNECT_ERROR ||
      transfer.code == CURLE_USE_SSL_FAILED || transfer.code == CURLE_SSL_CACERT_BADFILE;
  if (refused_tls || times.secured > 0) {
    if (!step("TLS", refused_tls ? 0 : times.secured, "the certificate is accepted")) return;
  }
  if (summary.logs_in && !step("login", times.ready, {})) return;
  step("answer", failed ? 0 : times.ended, summary.answer);
}

Transfer::~Transfer() {
  curl().slist_free_all(headers);
  curl().slist_free_all(recipients);
  curl().slist_free_all(connect_to);
}

struct CurlThread::Call {
  TransferPtr transfer;
  async::OneShot<bool> done;          // the loop only
  std::atomic<bool> dropped = false;  // the caller no longer waits
};

CurlThread::CurlThread(Executor executor) : executor_(executor) {
  multi_ = curl().multi_init();
  ETCDMON_ASSERT(multi_ != nullptr);
  const os::SignalsBlocked blocked;
  thread_ = std::thread([this] { serve(); });
}

CurlThread::~CurlThread() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  curl().multi_wakeup(multi_);
  thread_.join();
  curl().multi_cleanup(multi_);
}

Task<> CurlThread::run(TransferPtr transfer) {
  // Marks the call as dropped when this frame ends, also by cancellation.
  struct Mark {
    Call& call;
    CURLM* multi;
    ~Mark() {
      call.dropped = true;
      curl().multi_wakeup(multi);
    }
  };
  const auto call = std::make_shared<Call>();
  call->transfer = std::move(transfer);
  {
    const std::lock_guard lock(mutex_);
    added_.push_back(call);
  }
  const Mark mark{*call, multi_};
  curl().multi_wakeup(multi_);
  co_await call->done.wait();
}

void CurlThread::take_new() {
  std::vector<CallPtr> added;
  {
    const std::lock_guard lock(mutex_);
    added.swap(added_);
  }
  for (auto& call : added) {
    if (call->dropped) continue;
    CURL* const handle = curl().easy_init();
    ETCDMON_ASSERT(handle != nullptr);
    auto& transfer = *call->transfer;
    set_common(transfer, handle);
    transfer.prepare(transfer, handle);
    running_.emplace(handle, std::move(call));
    curl().multi_add_handle(multi_, handle);
  }
}

void CurlThread::end(CURL* handle, CURLcode code) {
  const auto it = running_.find(handle);
  auto call = std::move(it->second);
  running_.erase(it);
  auto& transfer = *call->transfer;
  transfer.code = code;
  curl().easy_getinfo(handle, CURLINFO_RESPONSE_CODE, &transfer.status);
  curl().easy_getinfo(handle, CURLINFO_OS_ERRNO, &transfer.os_error);
  record_times(transfer, handle);
  curl().multi_remove_handle(multi_, handle);
  curl().easy_cleanup(handle);
  asio::post(executor_, [call = std::move(call)] {
    if (!call->dropped) call->done.set(true);
  });
}

void CurlThread::serve() {
  os::name_this_thread("outbound");
  while (true) {
    {
      const std::lock_guard lock(mutex_);
      if (stopping_) break;
    }
    take_new();
    std::vector<CURL*> dropped;
    for (const auto& [handle, call] : running_) {
      if (call->dropped) dropped.push_back(handle);
    }
    for (CURL* const handle : dropped) end(handle, CURLE_ABORTED_BY_CALLBACK);
    int running = 0;
    curl().multi_perform(multi_, &running);
    int left = 0;
    while (CURLMsg* const message = curl().multi_info_read(multi_, &left)) {
      if (message->msg == CURLMSG_DONE) end(message->easy_handle, message->data.result);
    }
    curl().multi_poll(multi_, nullptr, 0, kPollMilliseconds, nullptr);
  }
  for (const auto& [handle, call] : running_) {
    curl().multi_remove_handle(multi_, handle);
    curl().easy_cleanup(handle);
  }
}

Error curl_error(const Transfer& transfer, const std::string& doing) {
  const auto make = [&](ErrorCode code, Cause cause, std::string_view text,
                        ErrorReason reason = ErrorReason::kNone) {
    return Error{code, fmt::format("{}: {}", doing, text), cause, reason};
  };
  // Not libcurl's own text, which may quote the server's message and with it our request.
  const std::string_view generic = curl().easy_strerror(transfer.code);
  switch (transfer.code) {
    case CURLE_COULDNT_RESOLVE_HOST:
    case CURLE_COULDNT_RESOLVE_PROXY:
      return make(ErrorCode::kUnavailable, Cause::kDns, "its name does not resolve");
    case CURLE_COULDNT_CONNECT:
      if (os::native_error(static_cast<int>(transfer.os_error)) == std::errc::connection_refused)
        return make(ErrorCode::kUnavailable, Cause::kRefused, "connection refused");
      return make(ErrorCode::kUnavailable, Cause::kUnreachable, "cannot connect");
    case CURLE_OPERATION_TIMEDOUT:
      return make(ErrorCode::kDeadlineExceeded, Cause::kTimeout, "no response in time");
    case CURLE_PEER_FAILED_VERIFICATION:
      return make(ErrorCode::kUnavailable, Cause::kTls,
                  fmt::format("its certificate is not accepted ({})", transfer.error),
                  ErrorReason::kOtherCertificateError);
    case CURLE_SSL_CONNECT_ERROR:
      return make(ErrorCode::kUnavailable, Cause::kTls, "TLS handshake failed");
    case CURLE_USE_SSL_FAILED:
      return make(ErrorCode::kUnavailable, Cause::kTls, "the server does not offer STARTTLS",
                  ErrorReason::kNoStartTls);
    case CURLE_SSL_CACERT_BADFILE:
      return make(ErrorCode::kInvalidArgument, Cause::kLocal, generic,
                  ErrorReason::kOtherCertificateError);
    case CURLE_SSL_CERTPROBLEM:
      return make(ErrorCode::kInvalidArgument, Cause::kLocal, generic);
    case CURLE_GOT_NOTHING:
    case CURLE_RECV_ERROR:
    case CURLE_SEND_ERROR:
    case CURLE_PARTIAL_FILE:
      return make(ErrorCode::kUnavailable, Cause::kReset, "the connection was lost");
    case CURLE_LOGIN_DENIED:
      return make(ErrorCode::kUnauthenticated, Cause::kNone, "login refused");
    case CURLE_URL_MALFORMAT:
    case CURLE_UNSUPPORTED_PROTOCOL:
      return make(ErrorCode::kInvalidArgument, Cause::kLocal, "not a usable URL");
    case CURLE_WEIRD_SERVER_REPLY:
    case CURLE_HTTP2:
      return make(ErrorCode::kUnavailable, Cause::kProtocol, "the response is not valid HTTP");
    case CURLE_OUT_OF_MEMORY:
      return make(ErrorCode::kResourceExhausted, Cause::kLocal, generic);
    default:
      return make(ErrorCode::kUnavailable, Cause::kNone, generic);
  }
}

}  // namespace etcdmon::net::detail

#include "backup/bucket_client.hpp"

#include <random>
#include <utility>

#include <fmt/format.h>

#include "async/retry.hpp"
#include "backup/credential_request.hpp"
#include "backup/detail/xml.hpp"
#include "backup/signature.hpp"
#include "base/digest.hpp"
#include "net/percent_encoding.hpp"

namespace etcdmon::backup {

namespace {

using namespace std::chrono_literals;

constexpr auto kAnswerTimeout = 30s;
constexpr auto kTransferTimeout = 5min;  // of one part
constexpr std::size_t kSmallBody = 1U << 20U;
// Credentials are renewed before they expire during a request.
constexpr auto kRenewBefore = 6min;

bool may_succeed_later(const Result<net::HttpReply>& reply) {
  if (!reply) {
    return reply.error().code == ErrorCode::kUnavailable ||
           reply.error().code == ErrorCode::kDeadlineExceeded;
  }
  if (reply->status >= 500 || reply->status == 429 || reply->status == 408) return true;
  // S3 reports a stalled upload with 400, and a concurrent change of an object with 409.
  const auto code = detail::element_of(reply->body, "Code");
  return code == "RequestTimeout" || code == "OperationAborted";
}

// Reading a file again is free, but a service issues other credentials for each request.
bool may_be_outdated(const Credentials& credentials, const net::HttpReply& reply) {
  const auto code = detail::element_of(reply.body, "Code");
  if (code == "ExpiredToken" || code == "InvalidToken" || code == "TokenRefreshRequired" ||
      code == "InvalidAccessKeyId")
    return true;
  return !credentials.expires && (reply.status == 401 || reply.status == 403);
}

// Empty: the answer does not correct the region.
std::string right_region(const net::HttpReply& reply) {
  if (reply.status != 301 && reply.status != 307 && reply.status != 400) return {};
  auto region = detail::element_of(reply.body, "Region");
  if (region.empty()) region = reply.header("x-amz-bucket-region");
  return region;
}

std::string advice_after(const net::HttpReply& reply) {
  if (detail::element_of(reply.body, "Code") == "InvalidObjectState")
    return "; the object is archived, so restore it in the bucket first";
  const auto region = right_region(reply);
  return region.empty() ? region : "; set `backup.s3.region` to " + region;
}

// EKS sets AWS_REGION to the region of the pod, although the bucket may be in the default one.
std::optional<BucketAddress> default_address_after(const net::HttpReply& reply,
                                                   const BucketSettings& bucket,
                                                   const BucketAddress& tried) {
  auto address =
      address_of(bucket, {.variable = [](const char*) { return std::string(); }, .file = {}});
  if (address.region == tried.region || address.region != right_region(reply)) return std::nullopt;
  return address;
}

}  // namespace

Error refusal_of(const net::HttpReply& reply) {
  const auto code = reply.status == 404                          ? ErrorCode::kNotFound
                    : reply.status == 401 || reply.status == 403 ? ErrorCode::kPermissionDenied
                                                                 : ErrorCode::kUnavailable;
  const auto reason = detail::element_of(reply.body, "Code");
  const auto message = detail::element_of(reply.body, "Message");
  return {code, fmt::format("the bucket refused the request: {}{}{} (HTTP {}){}", reason,
                            reason.empty() || message.empty() ? "" : ": ", message, reply.status,
                            advice_after(reply))};
}

BucketClient::BucketClient(Executor executor, Options options)
    : options_(std::move(options)),
      address_(address_of(options_.bucket, options_.places)),
      outbound_(executor),
      client_(outbound_) {}

Task<Result<Credentials>> BucketClient::credentials() {
  const auto now = SystemClock{}.now().wall;
  if (credentials_ && (!credentials_->expires || *credentials_->expires > now + kRenewBefore))
    co_return *credentials_;
  const auto source = find_credentials(options_.bucket, options_.places);
  if (!source) co_return source.error();
  if (const auto* const known = std::get_if<Credentials>(&*source)) {
    credentials_ = *known;
    co_return *credentials_;
  }
  auto issued = co_await request_credentials(client_, std::get<CredentialService>(*source));
  if (issued) credentials_ = *issued;
  co_return issued;
}

Task<Result<net::HttpReply>> BucketClient::attempt(const Request& request) {
  auto keys = co_await credentials();
  if (!keys) co_return std::move(keys).error();
  const bool has_object = request.method == "PUT" || request.query == "delete=";
  // A service may join the parts of an upload for minutes before it answers a POST.
  const bool is_transfer =
      request.body.size() > kSmallBody || !request.range.empty() || request.method == "POST";
  net::HttpRequest http{
      .method = request.method,
      .url = Secret(fmt::format("{}/{}{}{}", address_.url, net::percent_encoded(request.key, "/"),
                                request.query.empty() ? "" : "?", request.query)),
      .headers = {{"Content-Type", Secret("application/octet-stream")}},
      .body = request.body,
      .max_response_body = options_.max_body,
      // Otherwise a service that refuses a large part closes the connection before it is read.
      .waits_for_continue = true};
  // A bucket with Object Lock requires a checksum, and all services know this one.
  if (const auto md5 = md5_base64(request.body); has_object && md5)
    http.headers.emplace_back("Content-MD5", Secret(*md5));
  if (!request.range.empty()) http.headers.emplace_back("Range", Secret(request.range));
  sign_request(http, *keys, address_.region, SystemClock{}.now().wall);
  if (options_.transport) co_return co_await options_.transport(std::move(http));
  const auto timeout = is_transfer ? kTransferTimeout : kAnswerTimeout;
  co_return co_await client_.send(std::move(http), std::chrono::steady_clock::now() + timeout);
}

Task<Result<net::HttpReply>> BucketClient::send(Request request) {
  const async::RetryPolicy retry{
      .base = std::chrono::duration_cast<std::chrono::milliseconds>(options_.first_retry),
      .cap = 30s,
      .max_attempts = request.attempts};
  async::Random random{std::random_device{}()};
  bool has_renewed = false;
  for (int number = 1;; ++number) {
    if (trouble_.empty()) trouble_ = net::redacted_url(Secret(address_.url)) + " has not responded";
    const auto tried = address_;
    auto reply = co_await attempt(request);
    if (reply && reply->status < 300) {
      trouble_.clear();
      co_return reply;
    }
    if (auto other = reply ? default_address_after(*reply, options_.bucket, tried) : std::nullopt) {
      address_ = *std::move(other);
      continue;
    }
    if (reply && credentials_ && may_be_outdated(*credentials_, *reply) &&
        !std::exchange(has_renewed, true)) {
      const auto refused = std::exchange(credentials_, std::nullopt);
      const auto renewed = co_await credentials();
      if (renewed && *renewed != *refused) continue;
    }
    auto error = reply ? refusal_of(*reply) : reply.error();
    trouble_ = error.message;
    const auto wait = may_succeed_later(reply) ? retry.next(number, random) : std::nullopt;
    if (!wait) co_return error;
    co_await async::sleep_for(*wait);
  }
}

}  // namespace etcdmon::backup

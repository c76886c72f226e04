#include "net/http_response_parser.hpp"

#include <algorithm>
#include <limits>

#include <boost/asio/buffer.hpp>
#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/error.hpp>
#include <boost/beast/version.hpp>
#include <fmt/format.h>

namespace etcdmon::net {

namespace beast = boost::beast;
namespace http = boost::beast::http;

namespace {

constexpr std::string_view kVersion = "HTTP/1.";
constexpr std::string_view kShortestLastChunk = "0\r\n\r\n";

// The first byte shows whether this is HTTP.
Error no_http(std::string_view bytes) {
  constexpr char kTlsAlert = 0x15;
  constexpr char kTlsHandshake = 0x16;
  std::string_view hint;
  if (bytes[0] == kTlsAlert || bytes[0] == kTlsHandshake) hint = ": it speaks TLS (use https)";
  if (bytes[0] == 0) hint = ": it seems to speak HTTP/2 only";
  return Error{ErrorCode::kInternal, fmt::format("the peer does not speak HTTP/1{}", hint),
               Cause::kProtocol};
}

}  // namespace

// Beast's parser calls back with the parts of one message, and cannot be reused.
class HttpResponseParser::Message final : public http::basic_parser<false> {
 public:
  Message(std::string& body, std::uint64_t max_body) : body_(body) {
    eager(true);
    header_limit(std::numeric_limits<std::uint32_t>::max());  // see take_line()
    body_limit(max_body);
  }

  int code() const { return code_; }
  /// The bytes that belong to the body for certain, if they come next.
  std::uint64_t body_ahead() const { return body_ahead_; }
  /// Only newer versions of Beast take the last chunk before the trailers are complete.
  bool in_trailers() const { return in_trailers_; }
  /// Why a callback has stopped the parser. Empty: none has.
  std::string_view refusal() const { return refusal_; }

 private:
  void on_response_impl(int code, beast::string_view /*reason*/, int /*version*/,
                        beast::error_code& error) override {
    code_ = code;
    if (code < 100) error = http::error::bad_status;
    if (code == 101) refuse("it switches to another protocol", error);
  }

#if BOOST_BEAST_VERSION >= 359  // earlier versions pass trailers to on_field_impl
  void on_trailer_field_impl(http::field /*field*/, beast::string_view /*name*/,
                             beast::string_view /*value*/, beast::error_code& /*error*/) override {}
#endif

  void on_field_impl(http::field field, beast::string_view /*name*/, beast::string_view value,
                     beast::error_code& error) override {
    if (is_header_done()) return;  // trailers
    if (field == http::field::content_encoding && !value.empty() &&
        !beast::iequals(value, "identity"))
      refuse("its body has a content coding, which was not requested", error);
    if (field == http::field::transfer_encoding && !beast::iequals(value, "chunked"))
      refuse("its Transfer-Encoding is not chunked", error);
  }

  void on_header_impl(beast::error_code& /*error*/) override {
    if (!chunked() && !is_done())
      body_ahead_ = content_length().value_or(std::numeric_limits<std::uint64_t>::max());
  }
  void on_chunk_header_impl(std::uint64_t size, beast::string_view /*extensions*/,
                            beast::error_code& /*error*/) override {
    body_ahead_ = size;
    in_trailers_ = size == 0;
  }
  std::size_t on_body_impl(beast::string_view body, beast::error_code& /*error*/) override {
    body_.append(body.data(), body.size());
    body_ahead_ -= body.size();
    return body.size();
  }
  std::size_t on_chunk_body_impl(std::uint64_t /*remain*/, beast::string_view body,
                                 beast::error_code& error) override {
    return on_body_impl(body, error);
  }
  void on_request_impl(http::verb /*verb*/, beast::string_view /*method*/,
                       beast::string_view /*target*/, int /*version*/,
                       beast::error_code& /*error*/) override {}
  void on_body_init_impl(const boost::optional<std::uint64_t>& /*length*/,
                         beast::error_code& /*error*/) override {}
  void on_finish_impl(beast::error_code& /*error*/) override {}

  void refuse(std::string_view why, beast::error_code& error) {
    refusal_ = why;
    error = http::error::bad_value;
  }

  std::string& body_;
  int code_ = 0;
  std::uint64_t body_ahead_ = 0;
  bool in_trailers_ = false;
  std::string_view refusal_;
};

HttpResponseParser::HttpResponseParser(std::uint64_t max_body) : max_body_(max_body) {}
HttpResponseParser::~HttpResponseParser() = default;

void HttpResponseParser::reset(std::string& body) {
  body.clear();
  body_ = &body;
  message_ = std::make_unique<Message>(body, max_body_);
  pending_.clear();
  framing_ = 0;
  begun_ = false;
}

// Beast gets whole lines, or bytes of the body. The result then does not depend on how the response
// is split, and the body is copied only once.
Result<std::size_t> HttpResponseParser::feed(std::string_view bytes) {
  std::string_view rest = bytes;
  begun_ = begun_ || !bytes.empty();
  while (!rest.empty() && !done()) {
    if (pending_.empty() && message_->body_ahead() > 0) {
      const auto size = std::min<std::uint64_t>(rest.size(), message_->body_ahead());
      ETCDMON_TRY(const auto used, parse(rest.substr(0, size)));
      rest.remove_prefix(used);
    } else if (auto taken = take_line(rest); !taken) {
      return std::move(taken).error();
    }
  }
  return bytes.size() - rest.size();
}

Result<void> HttpResponseParser::take_line(std::string_view& rest) {
  const auto line = rest.substr(0, std::min(rest.find('\n'), rest.size() - 1) + 1);
  rest.remove_prefix(line.size());
  pending_ += line.substr(0, kMaxHead + 1);
  // Data that is not HTTP may never contain a newline.
  if (message_->code() == 0 && !kVersion.starts_with(pending_.substr(0, kVersion.size())))
    return no_http(pending_);
  framing_ += line.size();
  if (framing_ > kMaxHead) {
    return Error{ErrorCode::kResourceExhausted,
                 fmt::format("the response header is larger than {} bytes", kMaxHead)};
  }
  if (!line.ends_with('\n')) return {};
  // Beast wrongly asserts that it never sees a shorter last chunk than it has asked for.
  if (has_head() && !message_->in_trailers() && pending_.size() < kShortestLastChunk.size())
    return {};
  ETCDMON_TRY(const auto used, parse(pending_));
  pending_.erase(0, used);
  if (done() && status() < 200) message_ = std::make_unique<Message>(*body_, max_body_);
  return {};
}

Result<std::size_t> HttpResponseParser::parse(std::string_view bytes) {
  const auto size_before = body_->size();
  beast::error_code error;
  const auto used = message_->put(boost::asio::buffer(bytes.data(), bytes.size()), error);
  if (body_->size() > size_before) framing_ = 0;
  if (!error || error == http::error::need_more) return used;
  if (error == http::error::body_limit) {
    return Error{ErrorCode::kResourceExhausted,
                 fmt::format("the response body is larger than {} bytes", max_body_)};
  }
  const auto why = message_->refusal().empty() ? error.message() : std::string(message_->refusal());
  return Error{ErrorCode::kInternal, fmt::format("the response is not valid HTTP: {}", why),
               Cause::kProtocol};
}

Result<void> HttpResponseParser::end() {
  if (!done() && has_head() && message_->need_eof()) {
    beast::error_code never;
    message_->put_eof(never);
  }
  if (done()) return {};
  return Error{ErrorCode::kUnavailable,
               begun_ ? "the peer closed the connection in the middle of its response"
                      : "the peer closed the connection without a response",
               Cause::kReset};
}

bool HttpResponseParser::done() const {
  return !message_ || message_->is_done();
}
bool HttpResponseParser::has_head() const {
  return message_ && message_->is_header_done();
}
int HttpResponseParser::status() const {
  return message_ ? message_->code() : 0;
}
bool HttpResponseParser::keep_alive() const {
  return has_head() && message_->keep_alive();
}

}  // namespace etcdmon::net

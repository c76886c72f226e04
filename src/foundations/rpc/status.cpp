#include "rpc/status.hpp"

#include <array>
#include <cstddef>

#include <fmt/format.h>

#include "base/digits.hpp"
#include "base/etcd_error.hpp"
#include "base/integer_text.hpp"
#include "base/printable_text.hpp"

namespace etcdmon::rpc {

namespace {

constexpr std::string_view kGrpcContent = "application/grpc";
constexpr std::size_t kMaxContentType = 64;  // in error messages

bool is_grpc_content(std::string_view value) {
  if (!value.starts_with(kGrpcContent)) return false;
  value.remove_prefix(kGrpcContent.size());
  return value.empty() || value.front() == '+' || value.front() == ';';
}

std::string percent_decoded(std::string_view text) {
  std::string decoded;
  decoded.reserve(text.size());
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '%' && i + 2 < text.size()) {
      const int high = hex_digit(text[i + 1]);
      const int low = hex_digit(text[i + 2]);
      if (high >= 0 && low >= 0) {
        decoded.push_back(static_cast<char>(high * 16 + low));
        i += 2;
        continue;
      }
    }
    decoded.push_back(text[i]);
  }
  return decoded;
}

std::string describe(const ResponseHead& head) {
  if (head.http_status != 200)
    return fmt::format("the server responded with HTTP {} and without a grpc-status",
                       head.http_status);
  if (head.grpc_content) return "the server ended the call without a grpc-status";
  return fmt::format("the server is not a gRPC server: HTTP 200 with content-type \"{}\"",
                     head.content_type);
}

Error not_grpc(const ResponseHead& head) {
  return Error{code_of_http_status(head.http_status), describe(head), Cause::kProtocol};
}

}  // namespace

void ResponseHead::take(std::string_view name, std::string_view value) {
  if (name == ":status") {
    http_status = leading_integer<int>(value).value_or(0);
  } else if (name == "content-type") {
    grpc_content = is_grpc_content(value);
    if (!grpc_content) content_type = printable_line(value.substr(0, kMaxContentType));
  } else if (name == "grpc-status") {
    grpc_status = parse_grpc_status(value);
  } else if (name == "grpc-message") {
    grpc_message.assign(value);
  }
}

void ResponseHead::begin_block() {
  grpc_status.reset();
  grpc_message.clear();
}

void ResponseHead::reset() {
  http_status = 0;
  grpc_content = false;
  content_type.clear();
  begin_block();
}

std::optional<Error> call_error(const ResponseHead& head) {
  if (!head.grpc_status) return not_grpc(head);
  if (*head.grpc_status == ErrorCode::kOk) return std::nullopt;
  return etcd_error(*head.grpc_status, decode_grpc_message(head.grpc_message));
}

std::optional<Error> non_grpc_error(const ResponseHead& head) {
  if (head.http_status < 200) return std::nullopt;
  if (head.http_status == 200 && head.grpc_content) return std::nullopt;
  return not_grpc(head);
}

ErrorCode parse_grpc_status(std::string_view text) {
  const auto number = parse_integer<unsigned>(text);
  return number && *number <= 16 ? static_cast<ErrorCode>(*number) : ErrorCode::kUnknown;
}

std::string decode_grpc_message(std::string_view text) {
  return printable_line(percent_decoded(text));
}

ErrorCode code_of_http_status(int status) {
  switch (status) {
    case 400:
      return ErrorCode::kInternal;
    case 401:
      return ErrorCode::kUnauthenticated;
    case 403:
      return ErrorCode::kPermissionDenied;
    case 404:
      return ErrorCode::kUnimplemented;
    case 429:
    case 502:
    case 503:
    case 504:
      return ErrorCode::kUnavailable;
    default:
      return ErrorCode::kUnknown;
  }
}

ErrorCode code_of_http2_error(std::uint32_t error_code) {
  switch (error_code) {
    case 0x7:
      return ErrorCode::kUnavailable;  // REFUSED_STREAM: not processed
    case 0x8:
      return ErrorCode::kCancelled;  // CANCEL
    case 0xb:
      return ErrorCode::kResourceExhausted;  // ENHANCE_YOUR_CALM
    case 0xc:
      return ErrorCode::kPermissionDenied;  // INADEQUATE_SECURITY
    default:
      return ErrorCode::kInternal;
  }
}

std::string name_of_http2_error(std::uint32_t error_code) {
  static constexpr std::array<std::string_view, 14> kNames{"NO_ERROR",
                                                           "PROTOCOL_ERROR",
                                                           "INTERNAL_ERROR",
                                                           "FLOW_CONTROL_ERROR",
                                                           "SETTINGS_TIMEOUT",
                                                           "STREAM_CLOSED",
                                                           "FRAME_SIZE_ERROR",
                                                           "REFUSED_STREAM",
                                                           "CANCEL",
                                                           "COMPRESSION_ERROR",
                                                           "CONNECT_ERROR",
                                                           "ENHANCE_YOUR_CALM",
                                                           "INADEQUATE_SECURITY",
                                                           "HTTP_1_1_REQUIRED"};
  if (error_code < kNames.size()) return std::string(kNames[error_code]);
  return fmt::format("{:#x}", error_code);
}

}  // namespace etcdmon::rpc

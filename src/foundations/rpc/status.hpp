// rpc/status.hpp: derives the result of a gRPC call from the HTTP/2 response.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace etcdmon::rpc {

/// The headers and trailers of a response that determine the result of the call.
struct ResponseHead {
  int http_status = 0;
  bool grpc_content = false;             ///< content-type is application/grpc…
  std::string content_type;              ///< only if it is something else
  std::optional<ErrorCode> grpc_status;  ///< of the last block; kUnknown for an unknown number
  std::string grpc_message;              ///< percent-encoded

  /// Adds a header field of the current block.
  void take(std::string_view name, std::string_view value);
  /// Begins the next block. Only the status in the last block counts.
  void begin_block();
  /// Prepares for another response and keeps the allocated memory.
  void reset();
};

/// The result of the call, after the stream has ended; nullopt: OK. Without a grpc-status the
/// server is not a gRPC server: the code then follows from the HTTP status, with Cause::kProtocol.
std::optional<Error> call_error(const ResponseHead& head);
/// The error for a response that is not gRPC, known before its body; nullopt if it may be gRPC.
std::optional<Error> non_grpc_error(const ResponseHead& head);

/// "grpc-status" as a number 0 to 16; anything else is kUnknown.
ErrorCode parse_grpc_status(std::string_view text);
/// Decodes percent escapes and leaves invalid ones unchanged. Replaces invalid UTF-8 by U+FFFD and
/// control characters by spaces, so that the message is safe in logs and JSON.
std::string decode_grpc_message(std::string_view text);

/// gRPC's mapping for responses without a grpc-status.
ErrorCode code_of_http_status(int status);
/// gRPC's mapping for RST_STREAM.
ErrorCode code_of_http2_error(std::uint32_t error_code);
/// "ENHANCE_YOUR_CALM"; "0x1f" for an unknown code.
std::string name_of_http2_error(std::uint32_t error_code);

}  // namespace etcdmon::rpc

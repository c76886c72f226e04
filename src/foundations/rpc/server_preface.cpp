#include "rpc/server_preface.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace etcdmon::rpc {

namespace {

constexpr std::size_t kFrameHeader = 9;
constexpr std::size_t kTypeOffset = 3;
constexpr char kSettingsType = 4;
constexpr std::string_view kTlsAlert = "\x15\x03";

}  // namespace

ServerPreface::Check ServerPreface::check(std::span<const std::byte>& bytes) {
  const auto size = std::min(bytes.size(), kFrameHeader - header_.size());
  header_.append(reinterpret_cast<const char*>(bytes.data()), size);
  bytes = bytes.subspan(size);
  if (header_.starts_with("HTTP") || header_.starts_with(kTlsAlert)) return Check::kOtherProtocol;
  if (header_.size() > kTypeOffset && header_[kTypeOffset] != kSettingsType)
    return Check::kOtherProtocol;
  passed_ = header_.size() == kFrameHeader;
  return passed_ ? Check::kSettings : Check::kIncomplete;
}

Error ServerPreface::error(std::string_view event) const {
  Error error{ErrorCode::kUnavailable, fmt::format("the server {}", event), Cause::kProtocol};
  if (header_.starts_with("HTTP")) {
    error.message = "the server uses HTTP/1 instead of HTTP/2: is this the port of another server?";
  } else if (header_.starts_with(kTlsAlert)) {
    error.message = "the server responded with a TLS alert: use https:// for this port";
    error.reason = ErrorReason::kMayNeedTls;
  } else if (header_.empty() && !tls_) {
    error.message += ": is it a TLS port?";
    error.reason = ErrorReason::kMayNeedTls;
  }
  return error;
}

}  // namespace etcdmon::rpc

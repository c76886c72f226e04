#include "etcd/redact.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include <fmt/format.h>

#include "base/digits.hpp"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::etcd {

namespace {

using namespace std::string_view_literals;

constexpr std::string_view kSecrets = "/registry/secrets/";
// The first bytes of a stored Secret, as protobuf and as JSON.
constexpr std::array kSecretObjects{"k8s\0\n\x0c\n\x02v1\x12\x06Secret"sv,
                                    R"({"kind":"Secret","apiVersion":"v1")"sv,
                                    R"({"apiVersion":"v1","kind":"Secret")"sv};

constexpr std::string_view kPlaceholderBegin = "<redacted: ";
constexpr std::string_view kPlaceholderEnd = " bytes>";

template <class List>
bool redact_all(List& list) {
  bool redacted = false;
  for (auto& kv : list) redacted |= redact(kv);
  return redacted;
}

}  // namespace

bool is_secret(const wire::KeyValue& kv) {
  if (kv.value().empty()) return false;
  if (kv.key().starts_with(kSecrets)) return true;
  for (const auto& beginning : kSecretObjects) {
    if (kv.value().starts_with(beginning)) return true;
  }
  return false;
}

bool holds_secret(const wire::RangeResponse& message) {
  return std::ranges::any_of(message.kvs(), &is_secret);
}

bool is_placeholder(std::string_view value) {
  value = value.substr(0, value.find('\n'));
  while (value.ends_with('\r')) value.remove_suffix(1);
  if (!value.starts_with(kPlaceholderBegin) || !value.ends_with(kPlaceholderEnd)) return false;
  value.remove_prefix(kPlaceholderBegin.size());
  if (value.size() <= kPlaceholderEnd.size()) return false;
  value.remove_suffix(kPlaceholderEnd.size());
  return std::ranges::all_of(value, is_digit);
}

bool redact(wire::KeyValue& kv) {
  if (!is_secret(kv)) return false;
  kv.set_value(fmt::format("{}{}{}", kPlaceholderBegin, kv.value().size(), kPlaceholderEnd));
  return true;
}

bool redact(wire::RangeResponse& message) {
  return redact_all(*message.mutable_kvs());
}

bool redact(wire::PutResponse& message) {
  return message.has_prev_kv() && redact(*message.mutable_prev_kv());
}

bool redact(wire::DeleteRangeResponse& message) {
  return redact_all(*message.mutable_prev_kvs());
}

// NOLINTNEXTLINE(misc-no-recursion): as deep as the user's transaction
bool redact(wire::TxnResponse& message) {
  bool redacted = false;
  for (auto& operation : *message.mutable_responses()) {
    if (operation.has_response_range()) redacted |= redact(*operation.mutable_response_range());
    if (operation.has_response_put()) redacted |= redact(*operation.mutable_response_put());
    if (operation.has_response_delete_range())
      redacted |= redact(*operation.mutable_response_delete_range());
    if (operation.has_response_txn()) redacted |= redact(*operation.mutable_response_txn());
  }
  return redacted;
}

bool redact(wire::WatchResponse& message) {
  bool redacted = false;
  for (auto& event : *message.mutable_events()) {
    if (event.has_kv()) redacted |= redact(*event.mutable_kv());
    if (event.has_prev_kv()) redacted |= redact(*event.mutable_prev_kv());
  }
  return redacted;
}

}  // namespace etcdmon::etcd

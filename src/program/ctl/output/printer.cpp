#include "ctl/output/printer.hpp"

#include <fmt/format.h>

#include "ctl/output/format_reply.hpp"
#include "etcd/redact.hpp"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::ctl {

namespace {

// Large, so that millions of keys need few writes.
constexpr std::size_t kBufferSize = 256U << 10U;

}  // namespace

void Printer::print(const Reply& reply) {
  auto formatted = format_reply(reply, output_);
  error_ = formatted ? "" : formatted.error().message;
  if (!formatted) return;
  pending_ += formatted->out;
  if (!formatted->err.empty()) {
    flush();
    sinks_.err(formatted->err);
  }
  if (pending_.size() >= kBufferSize) flush();
}

// For replies that may contain values.
template <class Message>
void Printer::print_redacted(const Message& message) {
  if (output_.show_secrets) return print(MessageReply<Message>{message});
  Message copy = message;
  hid_secrets_ |= etcd::redact(copy);
  print(MessageReply<Message>{copy});
}

// On standard output, which is the terminal: standard error may be a file.
void Printer::note_hidden_secrets(std::int64_t changed_at) {
  if (!hid_secrets_ || !error_.empty() || std::exchange(noted_hidden_secrets_, true)) return;
  if (changed_at > 0) {
    pending_ += fmt::format(
        "Previous values of Kubernetes Secrets are hidden on a terminal. Until the next "
        "compaction, `get KEY --rev={} --show-secrets` prints them.\n",
        changed_at - 1);
    return;
  }
  pending_ +=
      "Values of Kubernetes Secrets are hidden on a terminal: --show-secrets prints them.\n";
}

void Printer::line(std::string_view text) {
  error_.clear();
  (pending_ += text) += '\n';
}

bool Printer::flush() {
  if (!pending_.empty()) output_failed_ |= !sinks_.out(pending_);
  pending_.clear();
  return !output_failed_;
}

void Printer::get(const wire::RangeResponse& page, RangePart part) {
  // Checking the keys is cheaper than copying the page.
  if (!output_.show_secrets && etcd::holds_secret(page)) {
    auto copy = page;
    hid_secrets_ |= etcd::redact(copy);
    print(GetReply{copy, part});
  } else {
    print(GetReply{page, part});
  }
  if (part.last) note_hidden_secrets();
}

void Printer::put(const wire::PutResponse& reply) {
  print_redacted(reply);
  note_hidden_secrets(reply.header().revision());
}

void Printer::del(const wire::DeleteRangeResponse& reply) {
  print_redacted(reply);
  note_hidden_secrets(reply.header().revision());
}

void Printer::txn(const wire::TxnResponse& reply) {
  print_redacted(reply);
  note_hidden_secrets();
}

void Printer::watch(const wire::WatchResponse& reply) {
  print_redacted(reply);
  note_hidden_secrets();
}

void Printer::revoke(std::int64_t lease, const wire::HeaderResponse& reply) {
  print(HeaderReply{
      .message = reply,
      .sentence = fmt::format("lease {:016x} revoked", static_cast<std::uint64_t>(lease)),
      .supports_protobuf = false});
}

void Printer::move_leader(std::uint64_t from, std::uint64_t to, const wire::HeaderResponse& reply) {
  print(HeaderReply{.message = reply,
                    .sentence = fmt::format("Leadership transferred from {:x} to {:x}", from, to),
                    .supports_fields = false});
}

void Printer::role_revoke_permission(std::string_view role, std::string_view key,
                                     std::string_view range_end,
                                     const wire::HeaderResponse& reply) {
  const bool open = range_end == std::string_view("\0", 1);
  const auto what = range_end.empty() ? fmt::format("key {}", key)
                    : open            ? fmt::format("range [{}, <open ended>", key)
                                      : fmt::format("range [{}, {})", key, range_end);
  print(HeaderReply{reply, fmt::format("Permission of {} is revoked from role {}", what, role)});
}

}  // namespace etcdmon::ctl

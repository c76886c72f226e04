// ctl/output/printer.hpp: prints etcd's responses in any format, without the values of Kubernetes
// Secrets on a terminal.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "ctl/output/output_options.hpp"
#include "ctl/output/reply.hpp"

namespace etcdmon::ctl {

/// Like etcdctl, it does not support every format for every response: then it prints nothing, and
/// error() has the reason.
class Printer {
 public:
  /// Write to standard output and standard error; return false if that failed.
  struct Sinks {
    std::function<bool(std::string_view)> out;
    std::function<bool(std::string_view)> err;
  };

  Printer(OutputOptions output, Sinks sinks) : output_(output), sinks_(std::move(sinks)) {}

  void get(const wire::RangeResponse& page, RangePart part);
  void put(const wire::PutResponse& reply);
  void del(const wire::DeleteRangeResponse& reply);
  void txn(const wire::TxnResponse& reply);
  void watch(const wire::WatchResponse& reply);

  void revoke(std::int64_t lease, const wire::HeaderResponse& reply);
  void move_leader(std::uint64_t from, std::uint64_t to, const wire::HeaderResponse& reply);
  void role_revoke_permission(std::string_view role, std::string_view key,
                              std::string_view range_end, const wire::HeaderResponse& reply);

  /// Does not hide Secrets: replies with values go through get(), put(), del(), txn() or watch().
  void print(const Reply& reply);
  /// Prints a line that is the same in all formats, such as "compacted revision 7".
  void line(std::string_view text);
  /// Writes buffered text. Returns false if standard output is closed or full.
  bool flush();
  /// Whether the values of Kubernetes Secrets may be printed.
  bool shows_secrets() const { return output_.show_secrets; }
  /// Why the last call printed nothing; empty if it succeeded.
  const std::string& error() const { return error_; }

 private:
  template <class Message>
  void print_redacted(const Message& message);
  /// `changed_at`: the revision at which the printed values were replaced or deleted; 0: they are
  /// still stored.
  void note_hidden_secrets(std::int64_t changed_at = 0);

  OutputOptions output_;
  Sinks sinks_;
  std::string pending_{};  ///< text for standard output that was not written yet
  std::string error_{};
  bool output_failed_ = false;
  bool hid_secrets_ = false;
  bool noted_hidden_secrets_ = false;
};

}  // namespace etcdmon::ctl

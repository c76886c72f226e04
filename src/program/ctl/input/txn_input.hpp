// ctl/input/txn_input.hpp: parses the input of `txn`: comparisons and requests.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <tl/expected.hpp>

#include "ctl/command.hpp"

namespace etcdmon::wire {
class Compare;
}  // namespace etcdmon::wire

namespace etcdmon::ctl {

/// A get, put or del with its arguments and flags: `put key "some value" --lease=1234`.
struct TxnOperation {
  std::string command{};
  Request request{};
};

/// Parses `mod("key") > "0"`. Other targets: ver, version, c, create, m, val, value, and lease
/// (with its id in hex). Errors have etcdctl's messages and exit code 3.
tl::expected<wire::Compare, Exit> parse_compare(std::string_view line);
tl::expected<TxnOperation, Exit> parse_operation(std::string_view line);

/// Parses the lines of a transaction. An empty line ends each part.
class TxnReader {
 public:
  enum class Part : std::uint8_t { kCompares, kSuccess, kFailure, kDone };

  /// Returns an error, or nullopt if the line is valid.
  std::optional<Exit> add_line(std::string_view line);
  /// The current part. The input is incomplete until it is kDone.
  Part part() const { return part_; }
  /// The prompt of `txn -i` for the current part.
  std::string_view prompt() const;
  /// The error for an input that ends before kDone. Its first line is that of etcdctl.
  Exit early_end() const;

  /// The number of comparisons and requests so far.
  std::size_t size() const;
  const std::vector<wire::Compare>& compares() const { return compares_; }
  const std::vector<TxnOperation>& success() const { return success_; }
  const std::vector<TxnOperation>& failure() const { return failure_; }

 private:
  Part part_ = Part::kCompares;
  std::vector<wire::Compare> compares_;
  std::vector<TxnOperation> success_;
  std::vector<TxnOperation> failure_;
};

}  // namespace etcdmon::ctl

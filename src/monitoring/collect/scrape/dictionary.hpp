// collect/scrape/dictionary.hpp: which lines of etcd's /metrics are kept, and what they mean.
#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/error.hpp"
#include "collect/scrape/exposition.hpp"
#include "model/metric.hpp"

namespace etcdmon::collect {

/// One enumerator for each row of collect/scrape/families.def.
enum class Family : std::uint8_t {
#define FAMILY(family, name, shape, label) family,
#include "collect/scrape/families.def"
  kCount
};
inline constexpr std::size_t kFamilyCount = static_cast<std::size_t>(Family::kCount);

/// How the lines of a family are kept.
enum class Shape : std::uint8_t {
  kValue,
  kPeerValue,  ///< one value for each peer
  kHistogram,
  kPeerHistogram,     ///< one histogram for each peer
  kGroupedHistogram,  ///< summed into groups: see Group
  kGroupedValue,      ///< likewise
  kIdentity           ///< the value is in a label
};
/// Without _bucket, _sum and _count.
std::string_view name_of(Family family);

enum class Part : std::uint8_t { kValue, kBucket, kSum, kCount };

/// The groups that lines with different labels are summed into. A request is a unary call or a
/// RangeStream.
///
/// In a member's series, started and ended requests are those of its clients: see
/// OwnRequests::remove_from(). The columns still only grow until the member restarts.
enum class Group : std::uint8_t {
  kAll,
  // Started requests (Family::kGrpcStarted).
  kRead,  ///< Range and RangeStream. In histograms: Range, and read-only transactions on 3.7
  kPut,
  kDelete,
  kTxn,
  kLease,
  kLogin,  ///< metrics count it with kOther
  kOther,
  // Ended requests (Family::kGrpcHandled).
  kSucceeded,  ///< or rejected because of the request itself
  kCancelled,  ///< the client gave up
  kDeadlineExceeded,
  kUnavailable,
  kOtherError,  ///< any other server-side error code
  kResourceExhausted,
  // Meaning::also of failed requests that etcd times and may refuse at once.
  kFailedRead,
  kFailedWrite,
  kRejected,        ///< Meaning::also of those in kSucceeded that have one of kRejectionCodes
  kLeaderTransfer,  ///< Meaning::also of the calls of MoveLeader that succeeded
  // Started and ended streams.
  kStream,    ///< watches and lease keep-alives
  kDownload,  ///< of a snapshot
  // Only in histograms.
  kWrite,  ///< Put, DeleteRange and Txn
};
/// The group of a started request: kRead to kOther.
Group group_of_method(std::string_view method);

/// Of Meaning::method: "Lock". Empty: 0, which stands for all methods that applications rarely
/// call.
std::string_view name_of_method(std::uint8_t method);
std::uint8_t number_of_method(std::string_view method);

/// See model::Rejections. They are no rejections where is_normal_answer() is true.
inline constexpr std::array kRejectionCodes{
    ErrorCode::kInvalidArgument, ErrorCode::kUnauthenticated, ErrorCode::kPermissionDenied,
    ErrorCode::kOutOfRange, ErrorCode::kNotFound};
/// True for an error that does not keep any application from working, so that it counts as a
/// success. `code`: its name in gRPC.
bool is_normal_answer(std::string_view method, std::string_view code);

/// The metric that a group of requests counts for.
struct GroupMetric {
  Group group;
  model::Metric metric;
};
/// All groups of started requests. Two of them share the last metric.
inline constexpr auto kMethodGroups = std::to_array<GroupMetric>({
    {Group::kRead, model::Metric::kRangeRequestRate},
    {Group::kPut, model::Metric::kPutRequestRate},
    {Group::kDelete, model::Metric::kDeleteRequestRate},
    {Group::kTxn, model::Metric::kTxnRequestRate},
    {Group::kLease, model::Metric::kLeaseRequestRate},
    {Group::kLogin, model::Metric::kOtherRequestRate},
    {Group::kOther, model::Metric::kOtherRequestRate},
});
/// All groups of ended requests except kSucceeded. First come the codes that etcd most likely
/// counts when a client's deadline passes.
inline constexpr auto kErrorGroups = std::to_array<GroupMetric>({
    {Group::kCancelled, model::Metric::kCanceledRatio},
    {Group::kDeadlineExceeded, model::Metric::kDeadlineExceededRatio},
    {Group::kUnavailable, model::Metric::kUnavailableRatio},
    {Group::kOtherError, model::Metric::kOtherErrorRatio},
    {Group::kResourceExhausted, model::Metric::kResourceExhaustedRatio},
});

/// What the value of a line means. Values with equal meaning are summed.
struct Meaning {
  Family family = Family::kCount;
  Part part = Part::kValue;
  Group group = Group::kAll;
  Group also = Group::kAll;  ///< a second group that the value is added to; kAll: none
  /// Of failed and rejected requests: see name_of_method(). It has no column.
  std::uint8_t method = 0;
  ErrorCode rejection = ErrorCode::kOk;  ///< the code of rejected requests; it has no column
  std::uint64_t peer = 0;                ///< member id; 0: none, or a peer that etcd does not know
  double bound = 0;                      ///< of a bucket; may be +Inf

  auto operator<=>(const Meaning&) const = default;
  bool operator==(const Meaning&) const = default;
};

using MetricNames = std::set<std::string, std::less<>>;

/// Selects lines, and says what they mean.
class Dictionary {
 public:
  enum class Scope : std::uint8_t {
    kCore,  ///< without the gRPC families, which are half of a page
    kFull,
  };
  explicit Dictionary(Scope scope = Scope::kFull) : scope_(scope) {}
  /// Selects the lines of these metrics. All have the same empty meaning: users' rules read their
  /// names and labels.
  explicit Dictionary(std::shared_ptr<const MetricNames> by_name) : by_name_(std::move(by_name)) {}

  /// nullopt: not kept.
  std::optional<Meaning> meaning_of(const Sample& sample) const;

 private:
  Scope scope_ = Scope::kFull;
  std::shared_ptr<const MetricNames> by_name_;
};

}  // namespace etcdmon::collect

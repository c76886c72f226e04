#include "collect/scrape/dictionary.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <unordered_map>

#include "base/assert.hpp"
#include "base/ids.hpp"
#include "collect/scrape/number.hpp"

namespace etcdmon::collect {

namespace {

using enum Shape;

struct FamilyRow {
  Family family;
  std::string_view name;
  Shape shape;
  std::string_view label;
};

constexpr std::array kFamilies = std::to_array<FamilyRow>({
#define FAMILY(family, name, shape, label) {Family::family, name, shape, label},
#include "collect/scrape/families.def"
});

const FamilyRow& row_of(Family family) {
  return kFamilies[static_cast<std::size_t>(family)];
}

bool is_histogram(Shape shape) {
  return shape == kHistogram || shape == kPeerHistogram || shape == kGroupedHistogram;
}

struct NamedPart {
  Family family;
  Part part;
};
using NameTable = std::unordered_map<std::string_view, NamedPart>;

// By the name in a line, which for histograms has a suffix.
const NameTable& name_table() {
  static const auto kNames = [] {
    std::array<std::array<std::string, 3>, kFamilyCount> out;
    for (const auto& row : kFamilies) {
      auto& own = out[static_cast<std::size_t>(row.family)];
      const std::string name(row.name);
      if (is_histogram(row.shape)) own = {name + "_bucket", name + "_sum", name + "_count"};
    }
    return out;
  }();
  static const NameTable kTable = [] {
    NameTable out;
    for (const auto& row : kFamilies) {
      if (!is_histogram(row.shape)) {
        out[row.name] = {row.family, Part::kValue};
        continue;
      }
      const auto& own = kNames[static_cast<std::size_t>(row.family)];
      out[own[0]] = {row.family, Part::kBucket};
      out[own[1]] = {row.family, Part::kSum};
      out[own[2]] = {row.family, Part::kCount};
    }
    return out;
  }();
  return kTable;
}

bool set_bound(const Labels& labels, Meaning& out) {
  const auto le = labels.find("le");
  if (!le) return false;
  const char* const end = le->data() + le->size();
  return parse_number(le->data(), end, out.bound) == end && !std::isnan(out.bound);
}

bool set_peer(const Labels& labels, std::string_view label, Meaning& out) {
  const auto text = labels.find(label);
  if (!text) return false;
  const auto id = parse_hex(*text);
  if (!id) return false;
  out.peer = *id;
  // Since 3.6 a member is among its own known peers.
  return labels.find("Local") != *text;
}

// In histograms: kRead, kWrite or kOther. etcd 3.7 times read-only transactions separately.
Group group_of_timed(std::string_view method) {
  if (method == "Range" || method == "ReadonlyTxn") return Group::kRead;
  const bool is_write = method == "Put" || method == "DeleteRange" || method == "Txn";
  return is_write ? Group::kWrite : Group::kOther;
}

// Errors are Canceled, and the codes that etcd's own alert rules count as errors of the server.
Group group_of_code(std::string_view code) {
  if (code == "Canceled") return Group::kCancelled;
  if (code == "DeadlineExceeded") return Group::kDeadlineExceeded;
  if (code == "Unavailable") return Group::kUnavailable;
  if (code == "ResourceExhausted") return Group::kResourceExhausted;
  static constexpr std::array kOthers =
      std::to_array<std::string_view>({"Unknown", "FailedPrecondition", "Internal", "DataLoss"});
  return std::ranges::find(kOthers, code) != kOthers.end() ? Group::kOtherError : Group::kSucceeded;
}

constexpr auto kNamedMethods = std::to_array<std::string_view>({"",
                                                                "Range",
                                                                "RangeStream",
                                                                "Put",
                                                                "DeleteRange",
                                                                "Txn",
                                                                "Compact",
                                                                "LeaseGrant",
                                                                "LeaseRevoke",
                                                                "LeaseTimeToLive",
                                                                "LeaseLeases",
                                                                "Lock",
                                                                "Unlock",
                                                                "Campaign",
                                                                "Proclaim",
                                                                "Leader",
                                                                "Resign",
                                                                "Authenticate",
                                                                "Status",
                                                                "Alarm",
                                                                "MemberList"});

// Operators and their tools call these, and see the answer themselves. Many use an error to find
// something out: whether a user exists, a learner has caught up, or HashKV is permitted.
bool is_administration(std::string_view method) {
  if (method == "Authenticate" || method == "MemberList") return false;
  static constexpr auto kBeginnings = std::to_array<std::string_view>(
      {"Auth", "User", "Role", "Member", "MoveLeader", "Hash", "Defragment", "Downgrade"});
  return std::ranges::any_of(kBeginnings, [method](auto each) { return method.starts_with(each); });
}

// kOk: it is not the code of a rejection.
ErrorCode rejection_of_code(std::string_view code) {
  const auto* const found = std::ranges::find(
      kRejectionCodes, code, [](ErrorCode each) { return etcdmon::name_of(each); });
  return found == kRejectionCodes.end() ? ErrorCode::kOk : *found;
}

bool set_grpc_group(const Labels& labels, Meaning& out) {
  using enum Family;
  const auto method = labels.find("grpc_method");
  const auto type = labels.find("grpc_type");
  if (!method || !type) return false;
  const auto timed = group_of_timed(*method);
  if (out.family == kGrpcHandling) {
    out.group = timed;
    return timed != Group::kOther;
  }
  if (*type != "unary" && *method != "RangeStream") {
    out.group = *method == "Snapshot" ? Group::kDownload : Group::kStream;
  } else if (out.family == kGrpcStarted) {
    out.group = group_of_method(*method);
  } else {
    auto code = labels.find("grpc_code").value_or("");
    if (*method == "MoveLeader" && code == "OK") out.also = Group::kLeaderTransfer;
    if (is_normal_answer(*method, code)) code = "OK";
    out.group = group_of_code(code);
    out.rejection = rejection_of_code(code);
    if (out.rejection != ErrorCode::kOk) out.also = Group::kRejected;
    if (out.group != Group::kSucceeded || out.also == Group::kRejected)
      out.method = number_of_method(*method);
    const bool may_be_quick = out.group == Group::kUnavailable || out.group == Group::kOtherError ||
                              out.group == Group::kResourceExhausted;
    if (may_be_quick && timed != Group::kOther)
      out.also = timed == Group::kRead ? Group::kFailedRead : Group::kFailedWrite;
  }
  return true;
}

bool set_group(const Labels& labels, Meaning& out) {
  using enum Family;
  switch (out.family) {
    case kGrpcStarted:
    case kGrpcHandled:
    case kGrpcHandling:
      return set_grpc_group(labels, out);
    case kRequest: {
      const auto type = labels.find("type");
      if (!type) return false;
      out.group = group_of_timed(*type);
      return out.group != Group::kOther;
    }
    case kApply:
      return labels.find("version") != "v2";  // the v2 store only has the member list
    default:
      return true;
  }
}

}  // namespace

Group group_of_method(std::string_view method) {
  if (method == "Range" || method == "RangeStream") return Group::kRead;
  if (method == "Put") return Group::kPut;
  if (method == "DeleteRange") return Group::kDelete;
  if (method == "Txn") return Group::kTxn;
  if (method.starts_with("Lease")) return Group::kLease;
  return method == "Authenticate" ? Group::kLogin : Group::kOther;
}

bool is_normal_answer(std::string_view method, std::string_view code) {
  // A write names a lease that has ended. Revoking such a lease is how clients clean up.
  if (code == "NotFound") return method != "Put" && method != "Txn";
  // Another client has already compacted the revision.
  if (code == "OutOfRange" && method == "Compact") return true;
  // The lease with this ID exists; authentication is off, so the client continues without a token.
  if (code == "FailedPrecondition" && (method == "LeaseGrant" || method == "Authenticate"))
    return true;
  // Unknown: etcd does not translate some errors of these methods into a code.
  return (code == "InvalidArgument" || code == "OutOfRange" || code == "FailedPrecondition" ||
          code == "Unknown") &&
         is_administration(method);
}

std::string_view name_of_method(std::uint8_t method) {
  return kNamedMethods.at(method);
}

std::uint8_t number_of_method(std::string_view method) {
  const auto* const found = std::ranges::find(kNamedMethods, method);
  return static_cast<std::uint8_t>(found == kNamedMethods.end() ? 0
                                                                : found - kNamedMethods.begin());
}

std::string_view name_of(Family family) {
  return row_of(family).name;
}

std::optional<Meaning> Dictionary::meaning_of(const Sample& sample) const {
  using enum Family;
  if (by_name_) return by_name_->contains(sample.name) ? std::optional(Meaning{}) : std::nullopt;
  const auto& table = name_table();
  const auto found = table.find(sample.name);
  if (found == table.end()) return std::nullopt;
  Meaning out{.family = found->second.family, .part = found->second.part};
  const auto& row = row_of(out.family);
  const bool grpc =
      out.family == kGrpcStarted || out.family == kGrpcHandled || out.family == kGrpcHandling;
  if (grpc && scope_ == Scope::kCore) return std::nullopt;

  bool kept = true;
  switch (row.shape) {
    case kValue:
    case kHistogram:
      break;
    case kPeerValue:
    case kPeerHistogram:
    case kIdentity:
      kept = set_peer(sample.labels, row.label, out);
      break;
    case kGroupedHistogram:
    case kGroupedValue:
      kept = set_group(sample.labels, out);
      break;
  }
  if (out.part == Part::kBucket) kept = kept && set_bound(sample.labels, out);
  if (!kept) return std::nullopt;
  return out;
}

}  // namespace etcdmon::collect

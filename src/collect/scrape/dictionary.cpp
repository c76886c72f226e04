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

bool is_write(std::string_view method) {
  return method == "Put" || method == "DeleteRange" || method == "Txn";
}
bool is_read(std::string_view method) {
  return method == "Range" || method == "ReadonlyTxn";
}

// The codes that etcd's own alert rules count as errors of the server; NotFound, for example, is a
// normal answer.
bool is_server_error(std::string_view code) {
  static constexpr std::array kCodes =
      std::to_array<std::string_view>({"Unknown", "FailedPrecondition", "ResourceExhausted",
                                       "Internal", "Unavailable", "DataLoss", "DeadlineExceeded"});
  return std::ranges::find(kCodes, code) != kCodes.end();
}

Group group_of_outcome(Group method, std::string_view code) {
  if (code == "Canceled") return Group::kCancelled;
  if (!is_server_error(code)) return Group::kOther;
  if (method == Group::kOther || code == "DeadlineExceeded") return Group::kFailed;
  return method == Group::kRead ? Group::kFailedRead : Group::kFailedWrite;
}

bool set_grpc_group(const Labels& labels, Meaning& out) {
  using enum Family;
  const auto method = labels.find("grpc_method");
  const auto type = labels.find("grpc_type");
  if (!method || !type) return false;
  if (*type != "unary") {
    out.group = *method == "Snapshot" ? Group::kDownload : Group::kStream;
    return out.family != kGrpcHandling;
  }
  out.group =
      labels.find("grpc_service") == "etcdserverpb.KV" ? group_of_method(*method) : Group::kOther;
  if (out.family == kGrpcStarted && *method == "Authenticate") out.group = Group::kLogin;
  if (out.family == kGrpcHandled)
    out.group = group_of_outcome(out.group, labels.find("grpc_code").value_or(""));
  return out.family != kGrpcHandling || out.group != Group::kOther;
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
      out.group = group_of_method(*type);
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
  if (is_read(method)) return Group::kRead;
  return is_write(method) ? Group::kWrite : Group::kOther;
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

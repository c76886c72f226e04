#include "ctl/output/format_reply.hpp"

#include <array>
#include <utility>

#include <fmt/format.h>

#include "ctl/output/formats.hpp"
#include "wire/auth.pb.h"
#include "wire/lease.pb.h"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::ctl {

namespace {

constexpr std::array<std::string_view, 5> kFormats = {"simple", "fields", "json", "protobuf",
                                                      "table"};

template <class Visitor>
Result<FormattedReply> visit_with(const Reply& reply, const OutputOptions& output) {
  FormattedReply printed;
  if (!std::visit(Visitor(output, printed), reply)) {
    return Error{ErrorCode::kUnimplemented,
                 fmt::format("{} not supported as output format", name_of(output.format))};
  }
  return printed;
}

}  // namespace

std::string_view name_of(Format format) {
  return kFormats[static_cast<std::size_t>(format)];
}

Result<Format> parse_format(std::string_view name) {
  for (std::size_t i = 0; i < kFormats.size(); ++i) {
    if (kFormats[i] == name) return static_cast<Format>(i);
  }
  return Error{ErrorCode::kInvalidArgument, "unsupported output format"};
}

Result<Compat> parse_compat(std::string_view version) {
  constexpr std::array<std::string_view, 4> kVersions = {"3.4", "3.5", "3.6", "3.7"};
  for (std::size_t i = 0; i < kVersions.size(); ++i) {
    if (kVersions[i] == version) {
      return static_cast<Compat>(static_cast<std::size_t>(Compat::k3_4) + i);
    }
  }
  return Error{ErrorCode::kInvalidArgument, "--compat must be 3.4, 3.5, 3.6 or 3.7"};
}

Result<FormattedReply> format_reply(const Reply& reply, const OutputOptions& options) {
  switch (options.format) {
    case Format::kSimple:
      return visit_with<SimpleFormat>(reply, options);
    case Format::kFields:
      return visit_with<FieldsFormat>(reply, options);
    case Format::kJson:
      return visit_with<JsonFormat>(reply, options);
    case Format::kProtobuf:
      return visit_with<ProtobufFormat>(reply, options);
    case Format::kTable:
      break;
  }
  return visit_with<TableFormat>(reply, options);
}

}  // namespace etcdmon::ctl

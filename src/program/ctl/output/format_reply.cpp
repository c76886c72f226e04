#include "ctl/output/format_reply.hpp"

#include <array>

#include <fmt/format.h>

#include "ctl/output/formats.hpp"

namespace etcdmon::ctl {

namespace {

constexpr std::array<std::string_view, 5> kFormats = {"simple", "fields", "json", "protobuf",
                                                      "table"};

bool try_format(const Reply& reply, const OutputOptions& output, FormattedReply& printed) {
  switch (output.format) {
    case Format::kSimple:
      return format_simple(reply, output, printed);
    case Format::kFields:
      return format_fields(reply, output, printed);
    case Format::kJson:
      return format_json(reply, output, printed);
    case Format::kProtobuf:
      return format_protobuf(reply, output, printed);
    case Format::kTable:
      break;
  }
  return format_table(reply, output, printed);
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
  FormattedReply printed;
  if (try_format(reply, options, printed)) return printed;
  return Error{ErrorCode::kUnimplemented,
               fmt::format("{} not supported as output format", name_of(options.format))};
}

}  // namespace etcdmon::ctl

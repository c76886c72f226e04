// ctl/output/output_options.hpp: output format, and the version of etcdctl to match.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace etcdmon::ctl {

enum class Format : std::uint8_t { kSimple, kFields, kJson, kProtobuf, kTable };

/// The version of etcdctl whose output is matched.
// NOLINTNEXTLINE(readability-identifier-naming): versions are written with a dot.
enum class Compat : std::uint8_t { k3_4 = 4, k3_5 = 5, k3_6 = 6, k3_7 = 7 };

struct OutputOptions {
  Format format = Format::kSimple;
  Compat compat = Compat::k3_6;
  bool hex = false;
  bool value_only = false;    ///< get --print-value-only
  bool show_secrets = false;  ///< print the values of Kubernetes Secrets; false only on a terminal
};

/// Parse the values of --write-out and --compat. Errors have etcdctl's messages; the exit code
/// is 4.
Result<Format> parse_format(std::string_view name);
Result<Compat> parse_compat(std::string_view version);
std::string_view name_of(Format format);

/// The text for standard output and standard error.
struct FormattedReply {
  std::string out{};
  std::string err{};
};

}  // namespace etcdmon::ctl

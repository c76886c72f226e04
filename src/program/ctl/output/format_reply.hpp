// ctl/output/format_reply.hpp: formats replies exactly as etcdctl does.
#pragma once

#include "base/result.hpp"
#include "ctl/output/output_options.hpp"
#include "ctl/output/reply.hpp"

namespace etcdmon::ctl {

/// Errors: kUnimplemented: the format does not support this reply ("table not supported as output
///         format"); the exit code is 4.
Result<FormattedReply> format_reply(const Reply& reply, const OutputOptions& options);

}  // namespace etcdmon::ctl

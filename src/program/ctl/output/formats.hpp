// ctl/output/formats.hpp: the output formats, each in a source file of its own.
#pragma once

#include <string>

#include "ctl/output/output_options.hpp"
#include "ctl/output/reply.hpp"
#include "ctl/text/table.hpp"

namespace etcdmon::ctl {

/// Each returns false if its format does not support the reply.
bool format_simple(const Reply& reply, const OutputOptions& output, FormattedReply& printed);
bool format_fields(const Reply& reply, const OutputOptions& output, FormattedReply& printed);
bool format_json(const Reply& reply, const OutputOptions& output, FormattedReply& printed);
bool format_protobuf(const Reply& reply, const OutputOptions& output, FormattedReply& printed);
bool format_table(const Reply& reply, const OutputOptions& output, FormattedReply& printed);

/// The duration of the health check in Go's format; empty if there was no connection.
std::string took_of(const HealthRow& row);

/// The cells of -w table, which -w simple prints as comma-separated lines.
Table table_of(const MemberListReply& reply);
Table table_of(const HealthReply& reply);
Table table_of(const StatusReply& reply, Compat compat);
Table table_of(const HashReply& reply, Compat compat);
Table table_of(const SnapshotReply& reply, Compat compat);

}  // namespace etcdmon::ctl

#include "bench/workload/conditional_txn.hpp"

namespace etcdmon::bench {

std::uint64_t first_revision(std::span<const std::byte> range_response) {
  ProtoReader fields(range_response);
  while (const auto field = fields.next()) {
    if (field->number != 2) continue;
    ProtoReader key_value(field->bytes);
    while (const auto part = key_value.next()) {
      if (part->number == 3) return part->value;
    }
  }
  return 0;
}

ConditionalTxnReply ConditionalTxn::read(std::span<const std::byte> message) {
  ConditionalTxnReply reply;
  ProtoReader fields(message);
  while (const auto field = fields.next()) {
    if (field->number == 2) reply.written = field->value != 0;
    if (field->number != 3) continue;
    ProtoReader responses(field->bytes);
    while (const auto response = responses.next()) {
      if (response->number == 1) reply.revision = first_revision(response->bytes);
    }
  }
  if (!reply.written) return reply;
  const auto header = read_response_header(message);
  reply.revision = header ? static_cast<std::uint64_t>(header->revision) : 0;
  return reply;
}

}  // namespace etcdmon::bench

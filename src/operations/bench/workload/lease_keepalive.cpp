#include "bench/workload/factories.hpp"

namespace etcdmon::bench {

namespace {

/// Each client has a lease and a stream, and sends its next keep-alive when the last one is
/// answered.
class LeaseKeepAlive final : public Workload {
 public:
  LeaseKeepAlive(const RunSpec& spec, WorkerShare share)
      : ttl_(static_cast<std::uint64_t>(spec.workload_options.lease_ttl.count())),
        first_(first_lease(share)) {}

  std::span<const OperationKind> operations() const override {
    static constexpr OperationKind kKinds[] = {{"keepalive"}};
    return kKinds;
  }
  LeaseRange leases() const override { return {first_, count_}; }

  Request begin(Client& client, ProtoWriter& message) override {
    auto& lease = client.state[kLease];
    message.clear();
    if (lease != 0) {
      message.number(1, lease);
      return {.path = path::kLeaseKeepAlive, .kind = Request::Kind::kStream};
    }
    client.state[kGranting] = first_ + count_++;
    message.number(1, ttl_);
    message.number(2, client.state[kGranting]);
    return {.path = path::kLeaseGrant};
  }

  NextStep on_response(Client& client, std::span<const std::byte> message) override {
    std::uint64_t ttl = 0;
    ProtoReader fields(message);
    while (const auto field = fields.next()) {
      if (field->number == 3) ttl = field->value;
    }
    if (client.state[kLease] == 0) {
      client.state[kLease] = client.state[kGranting];
      return NextStep::request_and_restart_timing();
    }
    if (ttl > 0) return NextStep::done();
    client.state[kLease] = 0;
    return NextStep::failed(ErrorCode::kNotFound, "the lease has expired");
  }

 private:
  enum StateIndex : std::size_t { kLease, kGranting };

  std::uint64_t ttl_;
  std::uint64_t first_;
  std::uint64_t count_ = 0;
};

}  // namespace

std::unique_ptr<Workload> make_lease_keepalive(const RunSpec& spec, WorkerShare share) {
  return std::make_unique<LeaseKeepAlive>(spec, share);
}

}  // namespace etcdmon::bench

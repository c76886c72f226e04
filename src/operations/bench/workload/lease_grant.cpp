#include "bench/workload/factories.hpp"

namespace etcdmon::bench {

namespace {

/// Chooses consecutive lease ids, so that all leases can be revoked without storing their ids.
class LeaseGrant final : public Workload {
 public:
  LeaseGrant(const RunSpec& spec, WorkerShare share)
      : ttl_(static_cast<std::uint64_t>(spec.workload_options.lease_ttl.count())),
        first_(first_lease(share)) {}

  std::span<const OperationKind> operations() const override {
    static constexpr OperationKind kKinds[] = {{"lease-grant"}};
    return kKinds;
  }
  LeaseRange leases() const override { return {first_, count_}; }

  Request begin(Client& /*client*/, ProtoWriter& message) override {
    message.clear();
    message.number(1, ttl_);
    message.number(2, first_ + count_++);
    return {.path = path::kLeaseGrant};
  }
  NextStep on_response(Client& /*client*/, std::span<const std::byte> message) override {
    ProtoReader fields(message);
    while (const auto field = fields.next()) {
      if (field->number == 3 && field->value > 0) return NextStep::done();
    }
    return NextStep::failed(ErrorCode::kInternal, "the granted lease has no time to live");
  }

 private:
  std::uint64_t ttl_;
  std::uint64_t first_;
  std::uint64_t count_ = 0;
};

class LeaseRevoke final : public Workload {
 public:
  explicit LeaseRevoke(LeaseRange leases) : leases_(leases) {}

  std::span<const OperationKind> operations() const override {
    static constexpr OperationKind kKinds[] = {{"lease-revoke"}};
    return kKinds;
  }
  bool exhausted() const override { return done_ == leases_.count; }

  Request begin(Client& /*client*/, ProtoWriter& message) override {
    message.clear();
    message.number(1, leases_.first + done_++);
    return {.path = path::kLeaseRevoke};
  }
  NextStep on_response(Client& /*client*/, std::span<const std::byte> /*message*/) override {
    return NextStep::done();
  }

 private:
  LeaseRange leases_;
  std::uint64_t done_ = 0;
};

}  // namespace

std::unique_ptr<Workload> make_lease_grant(const RunSpec& spec, WorkerShare share) {
  return std::make_unique<LeaseGrant>(spec, share);
}

std::unique_ptr<Workload> make_revoke(LeaseRange leases) {
  return std::make_unique<LeaseRevoke>(leases);
}

}  // namespace etcdmon::bench

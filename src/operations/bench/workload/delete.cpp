#include "bench/workload/factories.hpp"
#include "bench/workload/requests.hpp"

namespace etcdmon::bench {

namespace {

/// Deletes each prepared key once, in order.
class Delete final : public Workload {
 public:
  Delete(const RunSpec& spec, WorkerShare share)
      : key_(spec), next_(share.worker), stride_(share.workers), space_(spec.keys.space) {}

  std::span<const OperationKind> operations() const override {
    static constexpr OperationKind kKinds[] = {{"delete"}};
    return kKinds;
  }

  bool exhausted() const override { return next_ >= space_; }

  Request begin(Client& /*client*/, ProtoWriter& message) override {
    message.clear();
    message.text(1, key_(next_));
    next_ += stride_;
    return {.path = path::kDeleteRange};
  }

  NextStep on_response(Client& /*client*/, std::span<const std::byte> message) override {
    ProtoReader fields(message);
    while (const auto field = fields.next()) {
      if (field->number == 2 && field->value == 1) return NextStep::done();
    }
    return NextStep::failed(ErrorCode::kNotFound, kPreparedKeyMissing);
  }

 private:
  KeyFormatter key_;
  std::uint64_t next_;
  std::uint64_t stride_;
  std::uint64_t space_;
};

}  // namespace

std::unique_ptr<Workload> make_delete(const RunSpec& spec, WorkerShare share) {
  return std::make_unique<Delete>(spec, share);
}

}  // namespace etcdmon::bench

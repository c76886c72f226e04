// prefixes/scan/scanner.hpp: reads the pages of a scan of prefixes. A plan chooses the pages.
#pragma once

#include <cstdint>
#include <functional>
#include <utility>

#include "async/task.hpp"
#include "base/result.hpp"
#include "etcd/kv.hpp"

namespace etcdmon::wire {
class KeyValue;
}  // namespace etcdmon::wire

namespace etcdmon::prefixes {

/// Sends one request, such as Kv::get() with a deadline.
using ReadKeys = std::function<Task<Result<wire::RangeResponse>>(etcd::GetOptions)>;

/// Which keys a scan reads next, and how many. Pure.
class PagePlan {
 public:
  virtual ~PagePlan() = default;

  virtual bool done() const = 0;
  virtual etcd::GetOptions request() const = 0;
  /// `limit`: of the request that succeeded; it may be lower than the planned one.
  virtual void advance(const wire::RangeResponse& page, std::int64_t limit) = 0;
};

/// Reads from one member, without the quorum. If a response is too large, it requests fewer keys.
///
/// Threads:  the loop only.
/// Lifetime: the plan outlives it.
class PrefixScanner {
 public:
  PrefixScanner(ReadKeys read, PagePlan& plan) : read_(std::move(read)), plan_(plan) {}

  bool done() const { return plan_.done(); }
  /// Errors: those of `read`; the plan has not advanced then.
  Task<Result<wire::RangeResponse>> next();

 private:
  ReadKeys read_;
  PagePlan& plan_;
};

/// Of key and value, without older revisions.
std::int64_t stored_bytes(const wire::KeyValue& kv);

}  // namespace etcdmon::prefixes

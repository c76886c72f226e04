// app/daemon/reports.hpp: makes reports on the clusters, for the API and by mail.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "api/past/report.hpp"
#include "app/daemon/insight.hpp"
#include "async/semaphore.hpp"
#include "async/task_scope.hpp"
#include "insight/report/report.hpp"
#include "net/mailer.hpp"

namespace etcdmon::app {

class Objectives;

/// Remembers in state.db when the last report was sent. One that was due while the monitor did not
/// run, or could not reach the mail server, is sent later.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction; the references outlive it.
class Reports final : public api::ReportService {
 public:
  Reports(const Insight::Parts& parts, const Objectives& objectives);

  void start();
  Task<> stop();

  Task<Result<std::string>> report(api::ReportQuery query) override;

 private:
  /// Errors: state.db cannot be read.
  Task<Result<insight::Report>> make(std::vector<std::string> clusters, WallTime from, WallTime to);

  Task<> send_when_due();
  /// Errors: it is still due.
  Task<Result<void>> send_if_due(WallTime now);
  Task<Result<void>> send(const insight::Report& report);
  void save_last(WallTime at);

  Insight::Parts parts_;
  const Objectives& objectives_;
  SystemClock clock_;
  async::Semaphore places_{1};    ///< a report reads the whole alert history
  std::optional<WallTime> last_;  ///< when the last report was sent; nullopt: not loaded yet
  async::TaskScope scope_;
};

}  // namespace etcdmon::app

// api/past/report.hpp: /api/v1/report: a report on the clusters for people.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "api/http/http_router.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "interfaces/view_source.hpp"

namespace etcdmon::api {

enum class ReportFormat : std::uint8_t { kJson, kHtml, kMarkdown };

struct ReportQuery {
  std::vector<std::string> clusters;
  WallTime from;
  WallTime to;
  ReportFormat format = ReportFormat::kJson;
};

/// Threads: the loop only.
class ReportService {
 public:
  virtual ~ReportService() = default;

  /// Errors: state.db cannot be read.
  virtual Task<Result<std::string>> report(ReportQuery query) = 0;
};

/// The references outlive the router.
void add_report(HttpRouter& router, ReportService& service, const interfaces::ViewSource& views,
                const Clock& clock);

}  // namespace etcdmon::api

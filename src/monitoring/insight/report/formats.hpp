// insight/report/formats.hpp: the formats of a report.
#pragma once

#include <string>

#include "insight/report/report.hpp"

namespace etcdmon::insight {

/// A page without scripts and external files.
std::string report_html(const Report& report);
std::string report_markdown(const Report& report);
std::string report_json(const Report& report);

/// "etcd report: prod, test; 21 November to 21 December 2026": the subject of its mail.
std::string report_title(const Report& report);

}  // namespace etcdmon::insight

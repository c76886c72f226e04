// insight/report/parts.hpp: the sections that make_report() assembles. Pure.
#pragma once

#include <vector>

#include "insight/report/report.hpp"

namespace etcdmon::insight {

/// The newest first.
std::vector<IncidentReport> report_incidents(const ReportFacts& facts);
/// The noisiest first. Info alerts do not count: they wait for the daily digest.
std::vector<NoisyRule> report_noisy_rules(const ReportFacts& facts);
std::vector<CapacityReport> report_capacity(const ReportFacts& facts);
/// The most urgent first.
std::vector<PendingWork> report_work(const ReportFacts& facts);

}  // namespace etcdmon::insight

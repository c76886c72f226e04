// collect/scrape/test_member.hpp: for tests: a member whose page has the lines that a test sets.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "collect/scrape/member_metrics.hpp"
#include "collect/scrape/test_clock.hpp"
#include "model/periods.hpp"

namespace etcdmon::collect::test {

class ScriptedMember {
 public:
  ScriptedMember() { restart(); }

  /// Sets all lines to 0, as in a new process.
  void restart() {
    for (auto& [head, value] : lines_) value = 0;
    line("process_start_time_seconds") = 1e9 + std::chrono::duration<double>(elapsed_).count();
  }
  double& line(const std::string& head) { return lines_[head]; }
  void start_calls(std::string_view method, double count) {
    line(fmt::format("grpc_server_started_total{{{}}}", labels_of(method))) += count;
  }
  void end_calls(std::string_view method, double count, std::string_view code = "OK") {
    line(fmt::format(R"(grpc_server_handled_total{{grpc_code="{}",{}}})", code,
                     labels_of(method))) += count;
  }
  void calls(std::string_view method, double count, std::string_view code = "OK") {
    start_calls(method, count);
    end_calls(method, count, code);
  }
  void scrape(Duration after = std::chrono::seconds(10)) {
    elapsed_ += after;
    line("process_cpu_seconds_total") += 1;
    std::string page;
    for (const auto& [head, value] : lines_) page += fmt::format("{} {}\n", head, value);
    metrics_.on_scrape_start();
    metrics_.on_page(page, now(), WallTime{} + elapsed_, std::chrono::milliseconds(1));
  }

  SteadyTime now() const { return at(elapsed_); }
  MemberMetrics& metrics() { return metrics_; }
  model::MemberView view() const { return metrics_.view({now(), WallTime{} + elapsed_}, {}); }
  std::optional<double> get(model::Metric metric,
                            model::Period period = model::Period::kNow) const {
    return model::value_in(period, view(), metric);
  }

 private:
  static std::string labels_of(std::string_view method) {
    const bool is_stream = method == "Watch" || method == "RangeStream";
    return fmt::format(R"(grpc_method="{}",grpc_type="{}")", method,
                       is_stream ? "server_stream" : "unary");
  }

  MemberMetrics metrics_;
  std::map<std::string, double> lines_;
  Duration elapsed_{0};
};

}  // namespace etcdmon::collect::test

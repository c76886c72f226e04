// cli/status/certificates.hpp: the certificates that a monitor has seen, as one table.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "base/time_zone.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

class CertificateTable {
 public:
  /// A certificate that several members use for the same purpose gets one row.
  void add_cluster(const openapi::Members& page);
  /// The certificate of the monitor's API, if its /metrics page has one.
  void add_api_server(const Result<std::string>& metrics);

  /// The first to expire is the first row.
  std::string text(WallTime now, const TimeZone& zone) const;
  nlohmann::json document() const;

 private:
  struct Row {
    std::string cluster{};
    std::string where{};
    std::string subject{};
    std::string issuer{};
    openapi::Time not_before{};
    openapi::Time not_after{};
    std::vector<std::string> members{};
  };
  struct Unchecked {
    std::string cluster{};
    std::string member{};
    std::string where{};
    std::string reason{};
  };

  void insert(Row row, const std::string& member);

  std::vector<Row> rows_;
  std::vector<Unchecked> unchecked_;
};

}  // namespace etcdmon::cli

#include "api/rest/common.hpp"
#include "api/rest/pages.hpp"

namespace etcdmon::api::rest {

namespace {

void write_forecast(JsonWriter& json, std::string_view name,
                    const std::optional<model::LimitForecast>& forecast, WallTime now,
                    std::string_view participle) {
  json.key(name);
  if (!forecast) {
    json.null();
    return;
  }
  json.begin_object();
  write_time(json, "earliest", forecast->earliest);
  write_time(json, "expected", forecast->expected);
  write_time(json, "latest", forecast->latest);
  json.member("member", forecast->member);
  json.member("text", describe(*forecast, now, participle));
  json.member("horizon_seconds", seconds(forecast->horizon));
  json.member("based_on_seconds", seconds(forecast->based_on));
  json.end_object();
}

}  // namespace

void write_forecasts(JsonWriter& json, const model::ClusterView& view) {
  const auto now = view.assessment.at.wall;
  write_forecast(json, "db_full_at", view.forecasts.db_full, now, "full");
  write_forecast(json, "disk_full_at", view.forecasts.disk_full, now, "full");
  write_forecast(json, "fd_limit_at", view.forecasts.fd_limit, now, "reached");
}

}  // namespace etcdmon::api::rest

#include "api/stream/state_messages.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "api/rest/alerts.hpp"
#include "api/rest/common.hpp"
#include "api/rest/pages.hpp"
#include "base/json_writer.hpp"

namespace etcdmon::api {

namespace {

// The last transition of an active alert.
std::string active_alert_data(const model::Alert& alert, const model::ClusterView* view) {
  using What = model::AlertEvent::What;
  const bool firing = alert.state == model::AlertState::kFiring;
  const auto at = firing ? alert.firing_since.value_or(alert.pending_since) : alert.pending_since;
  return alert_data(firing ? What::kFiring : What::kPending, at, alert, view);
}

}  // namespace

// One data line is enough, since the JSON has no line breaks.
std::string stream_message(std::string_view type, std::string_view id, std::string_view data) {
  const auto id_line = id.empty() ? std::string() : fmt::format("id: {}\n", id);
  return fmt::format("{}event: {}\ndata: {}\n\n", id_line, type, data);
}

std::string status_data(const std::string& cluster, const model::ClusterView& view) {
  JsonWriter json;
  json.begin_object();
  rest::write_summary(json, cluster, view);
  json.member("view_version", view.version);
  rest::write_summary_times(json, view);
  json.end_object();
  return json.take();
}

std::string alert_data(model::AlertEvent::What what, WallTime at, const model::Alert& alert,
                       const model::ClusterView* view) {
  JsonWriter json;
  json.begin_object().member("what", name_of(what));
  rest::write_time(json, "at", at);
  json.key("alert");
  rest::write_alert(json, alert, view);
  json.end_object();
  return json.take();
}

std::string monitor_alert_messages(const model::AlertList& alerts) {
  std::string text;
  for (const auto& alert : *alerts)
    text += stream_message("alert", {}, active_alert_data(*alert, nullptr));
  return text;
}

StateMessages::Text StateMessages::status(const std::string& cluster,
                                          const model::ClusterViewPtr& view) {
  return shared(cluster, view, 0,
                [&] { return stream_message("status", {}, status_data(cluster, *view)); });
}

StateMessages::Text StateMessages::alerts(const std::string& cluster,
                                          const model::ClusterViewPtr& view, std::size_t first) {
  return shared(cluster, view, 1 + first / kMaxAlerts, [&] {
    const auto& all = *view->alerts;
    const auto end = std::min(all.size(), first + kMaxAlerts);
    std::string text;
    for (auto i = first; i < end; ++i)
      text += stream_message("alert", {}, active_alert_data(*all[i], view.get()));
    return text;
  });
}

StateMessages::Text StateMessages::shared(const std::string& cluster,
                                          const model::ClusterViewPtr& view, std::size_t index,
                                          const std::function<std::string()>& render) {
  auto& views = known_[cluster];
  auto known = std::ranges::find_if(
      views, [&view](const Texts& texts) { return texts.view.lock() == view; });
  if (known == views.end()) {
    std::erase_if(views, [](const Texts& texts) { return texts.view.expired(); });
    known = views.insert(views.end(), {.view = view});
  }
  if (known->texts.size() <= index) known->texts.resize(index + 1);
  auto& text = known->texts[index];
  if (!text) text = std::make_shared<const std::string>(render());
  return text;
}

}  // namespace etcdmon::api

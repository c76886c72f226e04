#include "api/rest/cluster_rows.hpp"

#include <algorithm>

#include "api/rest/pages.hpp"
#include "base/json_writer.hpp"

namespace etcdmon::api::rest {

bool ClusterRows::update(std::span<const std::string> names,
                         std::span<const model::ClusterViewPtr> views) {
  static const model::ClusterView kNoneYet;
  bool changed = rows_.size() != names.size();
  rows_.resize(names.size());
  auto newest = rendered_;
  for (std::size_t i = 0; i < names.size(); ++i) {
    auto& row = rows_[i];
    const auto& view = views[i] ? *views[i] : kNoneYet;
    newest = std::max(newest, view.observation.at.steady);
    if (!row.text.empty() && row.name == names[i] && row.version == view.version) continue;
    auto state = summary_state(names[i], view);
    changed = changed || state != row.state;
    JsonWriter json;
    json.begin_object();
    write_summary(json, names[i], view);
    write_summary_times(json, view);
    json.end_object();
    row = {names[i], view.version, std::move(state), json.take()};
  }
  if (!changed && newest - rendered_ < kMaxAge) return false;
  rendered_ = newest;
  return true;
}

std::string ClusterRows::page(std::span<const std::string> names) const {
  JsonWriter json;
  json.begin_object().key("clusters").begin_array();
  auto row = rows_.begin();
  for (const auto& name : names) {
    row = std::find_if(row, rows_.end(), [&name](const Row& each) { return each.name == name; });
    if (row == rows_.end()) break;
    json.json(row->text);
  }
  json.end_array().end_object();
  return json.take();
}

}  // namespace etcdmon::api::rest

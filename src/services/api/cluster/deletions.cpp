#include "api/cluster/deletions.hpp"

#include "api/http/parameters.hpp"
#include "api/rest/common.hpp"
#include "base/json_writer.hpp"

namespace etcdmon::api {

namespace {

std::string deletions_json(const std::string& cluster, const DeletionSource& source) {
  JsonWriter out;
  out.begin_object().member("cluster", cluster);
  out.member("search_command", source.search_command(cluster)).key("deletions").begin_array();
  for (const auto& each : source.deletions(cluster)) {
    out.begin_object();
    rest::write_time(out, "at", each.at);
    rest::write_time(out, "restored_at", each.restored_at);
    out.member("revision", each.revision)
        .member_or_null("target", each.target)
        .member("keys", each.keys)
        .member("prefixes", each.prefixes)
        .member_or_null("folder", each.folder)
        .member("summary", each.summary)
        .member_or_null("backup", each.backup)
        .member("in_change_log", each.in_change_log)
        .member("recovery", each.recovery)
        .member("command", each.command)
        .end_object();
  }
  return out.end_array().end_object().take();
}

}  // namespace

void add_deletions(HttpRouter& router, const DeletionSource& source) {
  router.add({"GET", "/api/v1/kv/deletions", Access::cluster(auth::Action::kKeys),
              "recent deletions, and the commands to undo them"},
             [&source](const RequestedCluster& cluster) {
               return json_response(200, deletions_json(cluster.name, source));
             });
}

}  // namespace etcdmon::api

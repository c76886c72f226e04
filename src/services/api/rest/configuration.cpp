#include "api/rest/configuration.hpp"

#include <utility>

#include "api/http/parameters.hpp"
#include "base/json_writer.hpp"

namespace etcdmon::api {

void add_configuration(HttpRouter& router, std::function<EffectiveConfiguration()> read) {
  router.add({"GET", "/api/v1/config", Access::monitor(auth::Action::kAdmin),
              "configuration in effect, without passwords and keys"},
             [read = std::move(read)] {
               const auto configuration = read();
               JsonWriter out;
               out.begin_object().member_or_null("file", configuration.file);
               out.member("text", configuration.text);
               out.member("non_default_text", configuration.non_default_text).end_object();
               return json_response(200, out.take());
             });
}

}  // namespace etcdmon::api

// api/view_source.hpp: the source of all views that the endpoints show.
#pragma once

#include "interfaces/view_source.hpp"

namespace etcdmon::api {

using interfaces::MonitorFacts;
using interfaces::ViewSource;

}  // namespace etcdmon::api

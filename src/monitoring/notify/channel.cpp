#include "notify/channel.hpp"

namespace etcdmon::notify {

Task<Outcome> Channel::refresh(std::vector<model::NotifiedAlert> /*firing*/,
                               Deadline /*deadline*/) {
  co_return Outcome{};
}

}  // namespace etcdmon::notify

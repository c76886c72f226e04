// net/handshakes.hpp: the limit on the TLS handshakes that a loop starts at the same time.
#pragma once

namespace etcdmon::net {

/// True if a new TLS connection of this loop would have to wait for the handshakes of others.
bool are_handshakes_busy();

}  // namespace etcdmon::net

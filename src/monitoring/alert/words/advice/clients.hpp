// alert/words/advice/clients.hpp: how to find the client that causes a load, which etcd does not
// record.
#pragma once

#include <cstdint>
#include <string_view>

#include "alert/cause/facts.hpp"
#include "alert/words/command/step.hpp"

namespace etcdmon::alert {

/// What sets the client apart. A watcher receives as many bytes as the writer that floods it sends.
enum class ClientLoad : std::uint8_t {
  kRequests,    ///< many reads, writes or failed transactions: it sends the most bytes
  kLargeReads,  ///< it receives the most bytes
};

/// The step that lists the clients of `member` by their traffic during five seconds. For large
/// reads, and where members have no shell, it has the member's log explained. `member` null: the
/// leader, or else any member that runs. The text is never empty; the command may be.
Step find_busiest_client(const AdviceFacts& facts, ClientLoad load,
                         const AdvisedMember* member = nullptr);
/// Also has the member's log explained, if a command prints that. `why` is a sentence.
void add_log(const AdviceFacts& facts, const AdvisedMember& member, std::string_view why,
             Step& step);

}  // namespace etcdmon::alert

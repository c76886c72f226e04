// client/calls.hpp: sends each request of the public interface.
#pragma once

#include <cstdint>
#include <stop_token>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "etcdmon/client.hpp"

namespace etcdmon::client {

class ClientRuntime;

// Cancel: the member may still make the change.
Task<Result<KeyValue>> perform(ClientRuntime& runtime, Get request, Deadline deadline);
Task<Result<Page>> perform(ClientRuntime& runtime, List request, Deadline deadline);
Task<Result<Page>> perform(ClientRuntime& runtime, SortedList request, Deadline deadline);
Task<Result<PutResponse>> perform(ClientRuntime& runtime, Put request, Deadline deadline);
Task<Result<DeleteResponse>> perform(ClientRuntime& runtime, Delete request, Deadline deadline);
Task<Result<TxnResponse>> perform(ClientRuntime& runtime, Txn request, Deadline deadline);
Task<Result<SwapResponse>> perform(ClientRuntime& runtime, Swap request, Deadline deadline);
Task<Result<void>> perform(ClientRuntime& runtime, Compact request, Deadline deadline);

Task<Result<std::int64_t>> perform(ClientRuntime& runtime, GrantLease request, Deadline deadline);
Task<Result<void>> perform(ClientRuntime& runtime, RevokeLease request, Deadline deadline);
Task<Result<LeaseTime>> perform(ClientRuntime& runtime, LeaseTimeToLive request, Deadline deadline);
Task<Result<KeyValue>> perform(ClientRuntime& runtime, GetLeader request, Deadline deadline);
Task<Result<Lease>> perform(ClientRuntime& runtime, OpenLease request, Deadline deadline);
Task<Result<Lock>> perform(ClientRuntime& runtime, AcquireLock request, Deadline deadline);
/// `stop` also ends the open watch.
Task<Result<Watch>> perform(ClientRuntime& runtime, OpenWatch request, Deadline deadline,
                            std::stop_token stop);

Task<Result<std::vector<Member>>> perform(ClientRuntime& runtime, MemberList request,
                                          Deadline deadline);
Task<Result<Member>> perform(ClientRuntime& runtime, MemberAdd request, Deadline deadline);
Task<Result<std::vector<Member>>> perform(ClientRuntime& runtime, MemberRemove request,
                                          Deadline deadline);
Task<Result<std::vector<Member>>> perform(ClientRuntime& runtime, MemberPromote request,
                                          Deadline deadline);
Task<Result<MemberStatus>> perform(ClientRuntime& runtime, Status request, Deadline deadline);
Task<Result<std::vector<Alarm>>> perform(ClientRuntime& runtime, AlarmList request,
                                         Deadline deadline);
Task<Result<std::vector<Alarm>>> perform(ClientRuntime& runtime, DisarmAlarms request,
                                         Deadline deadline);
Task<Result<std::vector<EndpointHealth>>> perform(ClientRuntime& runtime, Health request,
                                                  Deadline deadline);
Task<Result<void>> perform(ClientRuntime& runtime, Defragment request, Deadline deadline);
Task<Result<SavedSnapshot>> perform(ClientRuntime& runtime, SaveSnapshot request,
                                    Deadline deadline);

}  // namespace etcdmon::client

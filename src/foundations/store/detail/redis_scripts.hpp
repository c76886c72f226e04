// store/detail/redis_scripts.hpp: the Lua scripts of the outbox in Redis (store/redis/*.lua).
#pragma once

namespace etcdmon::store::detail {

// Embedded at build time. The comment at the top of each .lua file says what the script takes and
// returns.
extern const char* const kPushScript;
extern const char* const kReportFiringScript;
extern const char* const kAcknowledgementsScript;
extern const char* const kClaimScript;
extern const char* const kSettleScript;
extern const char* const kDeadLettersScript;
extern const char* const kReviveScript;
extern const char* const kDropScript;
extern const char* const kCountsScript;
extern const char* const kLockScript;

}  // namespace etcdmon::store::detail

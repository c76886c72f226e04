-- Puts a dead letter back at the end of its queue.
--
-- KEYS: the hash of dead letters, the sorted set with their order, the set of channels.
-- ARGV: prefix of the channels' keys, id of the letter.
-- Returns 1, or 0 when there is no such letter.

local packed = redis.call('HGET', KEYS[1], ARGV[2])
if not packed then return 0 end
-- As settle.lua packs them.
local channel, dedup, status, why, body, created = unpack(cmsgpack.unpack(packed))
local keys = channel_keys(ARGV[1] .. channel)
redis.call('SADD', KEYS[3], channel)
make_group(keys)
add_entry(keys, dedup, status, why, body, created)
redis.call('HDEL', KEYS[1], ARGV[2])
redis.call('ZREM', KEYS[2], ARGV[2])
return 1

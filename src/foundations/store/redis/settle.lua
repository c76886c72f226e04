-- Ends a lease: the entry leaves the queue, becomes a dead letter, or waits for its next attempt.
--
-- KEYS: the hash of dead letters, the sorted set with their order.
-- ARGV: base of the channel's keys, entry, token of the lease, what happened ('delivered', 'dead',
--       'retry' or 'released'), backoff, time of death (nanoseconds since 1970), why, attempts to add
--       (0 or 1), channel, body for the next attempt ('': the same).
-- Returns 1, or 0 when the lease is over.

local keys = channel_keys(ARGV[1])
local id, token, outcome, backoff = ARGV[2], ARGV[3], ARGV[4], tonumber(ARGV[5])
local died_at, why, new_attempts, channel = ARGV[6], ARGV[7], tonumber(ARGV[8]), ARGV[9]
local entry = keys.entry .. id
if redis.call('HGET', entry, 'lease') ~= token then return 0 end
if ARGV[10] ~= '' then redis.call('HSET', entry, 'body', ARGV[10]) end

if outcome == 'dead' then
  local e = redis.call('HMGET', entry, 'dedup', 'status', 'why', 'body', 'created', 'attempts')
  local letter = channel .. ':' .. id
  local attempts = tostring(tonumber(e[6]) + new_attempts)
  redis.call('HSET', KEYS[1], letter,
             cmsgpack.pack({channel, e[1], e[2], e[3], e[4], e[5], attempts, died_at, why}))
  redis.call('ZADD', KEYS[2], now(), letter)
end

if outcome == 'dead' or outcome == 'delivered' then
  local dedup = redis.call('HGET', entry, 'dedup')
  redis.call('XACK', keys.stream, 'workers', id)
  redis.call('XDEL', keys.stream, id)
  redis.call('DEL', entry)
  redis.call('ZREM', keys.leased, id)
  redis.call('LREM', keys.by_dedup .. dedup, 1, id)
  -- The next entry of the same key is due now, if a worker has read it already.
  local next_id = redis.call('LINDEX', keys.by_dedup .. dedup, 0)
  if next_id and redis.call('SREM', keys.blocked, next_id) == 1 then
    make_due(keys, next_id, 0)
  end
  return 1
end

redis.call('HDEL', entry, 'lease')
redis.call('ZREM', keys.leased, id)
redis.call('HINCRBY', entry, 'attempts', outcome == 'retry' and 1 or 0)
make_due(keys, id, backoff)
return 1

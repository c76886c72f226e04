-- Leases entries of one channel that are due.
--
-- KEYS: the set of channels.
-- ARGV: base of the channel's keys, most entries, length of the lease, consumer, token of the lease,
--       prefix of all channels' keys.
-- Returns {time until the next entry may be due (-1: none waits), then for each leased entry: id,
-- body, why, attempts}.

local keys = channel_keys(ARGV[1])
local limit, lease_time, consumer, token = tonumber(ARGV[2]), tonumber(ARGV[3]), ARGV[4], ARGV[5]
local at = now()
make_group(keys)

-- Resolved messages that waited for another monitor which saw the alert.
for _, dedup in ipairs(redis.call('ZRANGEBYSCORE', keys.resolved, '-inf', at, 'LIMIT', 0, 100)) do
  redis.call('ZREMRANGEBYSCORE', keys.holders .. dedup, '-inf', at)
  local holder = redis.call('ZREVRANGE', keys.holders .. dedup, 0, 0, 'WITHSCORES')
  if holder[2] then
    redis.call('ZADD', keys.resolved, holder[2], dedup)
  else
    local last_queued = keys.last_queued .. dedup
    local message = redis.call('HMGET', last_queued, 'over_body', 'over_created', 'over_content')
    redis.call('ZREM', keys.resolved, dedup)
    redis.call('HSET', last_queued, 'status', 'resolved', 'content', message[3] or '')
    redis.call('HDEL', last_queued, 'escalated')
    redis.call('DEL', acknowledgement_keys(ARGV[6], dedup))
    if message[1] then add_entry(keys, dedup, 'resolved', 'resolved', message[1], message[2]) end
  end
end

-- New entries are due. One that is not the oldest of its key waits until the older ones have left.
repeat
  local read = redis.call('XREADGROUP', 'GROUP', 'workers', consumer, 'COUNT', 1000, 'STREAMS',
                          keys.stream, '>')
  for _, item in ipairs(read and read[1][2] or {}) do
    local id = item[1]
    local dedup = redis.call('HGET', keys.entry .. id, 'dedup')
    if not dedup then
      redis.call('XACK', keys.stream, 'workers', id)
    elseif redis.call('LINDEX', keys.by_dedup .. dedup, 0) == id then
      make_due(keys, id, 0)
    else
      redis.call('SADD', keys.blocked, id)
    end
  end
until not read or redis.call('ZCOUNT', keys.due, '-inf', now()) >= limit

local result = {0}
local taken = 0
-- The clock may have moved on since.
at = now()

-- Entries whose worker died, then those that are due.
for _, set in ipairs({keys.leased, keys.due}) do
  for _, id in ipairs(redis.call('ZRANGEBYSCORE', set, '-inf', at, 'LIMIT', 0, limit)) do
    if taken < limit then
      local entry = redis.call('HMGET', keys.entry .. id, 'body', 'why', 'attempts')
      redis.call('XCLAIM', keys.stream, 'workers', consumer, 0, id, 'JUSTID')
      redis.call('ZREM', set, id)
      redis.call('HSET', keys.entry .. id, 'lease', token)
      redis.call('ZADD', keys.leased, at + lease_time, id)
      taken = taken + 1
      for _, value in ipairs({id, entry[1], entry[2], entry[3]}) do result[#result + 1] = value end
    end
  end
end

local next_in = -1
if taken == limit then
  next_in = 0
else
  for _, set in ipairs({keys.leased, keys.due, keys.resolved}) do
    local earliest = redis.call('ZRANGE', set, 0, 0, 'WITHSCORES')
    if earliest[2] and (next_in < 0 or tonumber(earliest[2]) - at < next_in) then
      next_in = math.max(tonumber(earliest[2]) - at, 0)
    end
  end
end
result[1] = next_in
return result

-- Notes which incidents this monitor still sees, so that no resolved message is sent, and keeps their
-- acknowledgements. Writes both again if Redis has lost its data.
--
-- KEYS: the set of channels.
-- ARGV: prefix of the channels' keys, this monitor, time after which this report expires; then for
--       each incident: deduplication key, time until its acknowledgement on this monitor ends (-1: it
--       is not acknowledged here; 0: it does not end by itself), number of channels, channels.

local prefix, monitor, expires_after = ARGV[1], ARGV[2], tonumber(ARGV[3])
local at = now()

local function keep_acknowledgement(dedup, ends_in)
  local acknowledged, acknowledged_until = acknowledgement_keys(prefix, dedup)
  local on = redis.call('GET', acknowledged)
  if ends_in < 0 and not on then return end
  local ends = ends_in > 0 and at + ends_in
  if ends_in < 0 and on ~= monitor then
    -- The other monitor may have died.
    local text = redis.call('GET', acknowledged_until)
    ends = text and tonumber(text)
  end
  if (ends_in < 0 and on == monitor) or (ends and ends <= at) then
    redis.call('DEL', acknowledged, acknowledged_until)
    return
  end
  local kept_for = ends and math.min(expires_after, ends - at) or expires_after
  redis.call('SET', acknowledged, ends_in < 0 and on or monitor, 'PX', kept_for)
  if ends then
    redis.call('SET', acknowledged_until, ends, 'PX', kept_for)
  else
    redis.call('DEL', acknowledged_until)
  end
end

local function keep_open(channel, dedup)
  local keys = channel_keys(prefix .. channel)
  local last_queued, holders = keys.last_queued .. dedup, keys.holders .. dedup
  local status = redis.call('HGET', last_queued, 'status')
  if status == 'resolved' then return end
  if not status then
    redis.call('SADD', KEYS[1], channel)
    redis.call('HSET', last_queued, 'status', 'firing', 'content', '', 'at', 0)
    redis.call('EXPIRE', last_queued, 30 * 86400)
  end
  redis.call('ZADD', holders, at + expires_after, monitor)
  redis.call('PEXPIRE', holders, expires_after)
end

local i = 4
while i <= #ARGV do
  local dedup, ends_in, count = ARGV[i], tonumber(ARGV[i + 1]), tonumber(ARGV[i + 2])
  keep_acknowledgement(dedup, ends_in)
  for c = i + 3, i + 2 + count do keep_open(ARGV[c], dedup) end
  i = i + 3 + count
end
return 1

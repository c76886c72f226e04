-- Shares the acknowledgements of alerts: stores those of this monitor, and returns those of all.
--
-- KEYS: the hash with {end of the last report, time, body} of each acknowledgement by the id of its alert,
--       the number of changes.
-- ARGV: the number of changes that this monitor has read (-1: none), time after which a report expires;
--       then for each acknowledgement: id of the alert, time (nanoseconds since 1970), body ('': the alert
--       is resolved).
-- Returns {number of changes, then, unless this monitor has read them: id, time and body of each
-- acknowledgement}.

local known, expires_after = ARGV[1], tonumber(ARGV[2])
local at = now()
local has_changed = false

for i = 3, #ARGV, 3 do
  local id, time, body = ARGV[i], ARGV[i + 1], ARGV[i + 2]
  local packed = redis.call('HGET', KEYS[1], id)
  local last = packed and cmsgpack.unpack(packed)
  if body == '' then
    has_changed = redis.call('HDEL', KEYS[1], id) == 1 or has_changed
  else
    -- Times have the same number of digits.
    local is_new = not last or last[1] <= at or last[2] < time
    if not is_new then time, body = last[2], last[3] end
    redis.call('HSET', KEYS[1], id, cmsgpack.pack({at + expires_after, time, body}))
    redis.call('PEXPIRE', KEYS[1], expires_after)
    has_changed = has_changed or is_new
  end
end

local changes = has_changed and redis.call('INCR', KEYS[2]) or tonumber(redis.call('GET', KEYS[2]) or 0)
local result = {changes}
if tostring(changes) == known then return result end
local all = redis.call('HGETALL', KEYS[1])
for i = 1, #all, 2 do
  local last = cmsgpack.unpack(all[i + 1])
  if last[1] > at then
    for _, value in ipairs({all[i], last[2], last[3]}) do result[#result + 1] = value end
  end
end
return result

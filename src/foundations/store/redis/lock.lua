-- Takes, renews or releases a lock, and reads or writes the record that belongs to it.
--
-- KEYS: the lock with the name of its holder, the record, the list of requests to the holder.
-- ARGV: 'take', 'write', 'ask' or 'release', this monitor, length of the lease, the record to write
--       or the request.
-- Returns {1 if this monitor has the lock, its holder ('': none), the record, then for a holder that
-- takes the lock again: each request}.

local action, monitor, lease, text = ARGV[1], ARGV[2], ARGV[3], ARGV[4]
local holder = redis.call('GET', KEYS[1])
if action == 'take' and not holder then holder = monitor end
local is_held = holder == monitor

if action == 'ask' then
  redis.call('RPUSH', KEYS[3], text)
  redis.call('PEXPIRE', KEYS[3], lease)
elseif action == 'release' then
  if is_held then redis.call('DEL', KEYS[1]) end
  return {0, '', ''}
elseif is_held then
  redis.call('SET', KEYS[1], monitor, 'PX', lease)
  if action == 'write' then redis.call('SET', KEYS[2], text) end
end

local result = {is_held and 1 or 0, holder or '', redis.call('GET', KEYS[2]) or ''}
if is_held and action == 'take' then
  for _, request in ipairs(redis.call('LRANGE', KEYS[3], 0, -1)) do result[#result + 1] = request end
  redis.call('DEL', KEYS[3])
end
return result

-- Counts the notifications of each channel.
--
-- KEYS: the hash of dead letters, the set of channels.
-- ARGV: prefix of the channels' keys.
-- Returns for each channel: {name, waiting, dead, time at which the oldest waiting one was created
-- ('': none waits)}.

local dead = {}
for _, letter in ipairs(redis.call('HKEYS', KEYS[1])) do
  local channel = string.match(letter, '^(.*):[^:]*$')
  dead[channel] = (dead[channel] or 0) + 1
end

-- Times are nanoseconds since 1970 as text: too many digits for a number in Lua.
local function is_earlier(a, b)
  return #a < #b or (#a == #b and a < b)
end

local result = {}
for _, channel in ipairs(redis.call('SMEMBERS', KEYS[2])) do
  local keys = channel_keys(ARGV[1] .. channel)
  local oldest = ''
  for _, item in ipairs(redis.call('XRANGE', keys.stream, '-', '+')) do
    local created = redis.call('HGET', keys.entry .. item[1], 'created')
    if created and (oldest == '' or is_earlier(created, oldest)) then oldest = created end
  end
  result[#result + 1] = {channel, redis.call('XLEN', keys.stream), dead[channel] or 0, oldest}
end
return result

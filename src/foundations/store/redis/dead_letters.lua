-- Lists dead letters, the newest first.
--
-- KEYS: the hash of dead letters, the sorted set with their order.
-- ARGV: most letters.
-- Returns for each: {id, body, why it was sent, attempts, time of death, why it was given up}.

local result = {}
for _, letter in ipairs(redis.call('ZREVRANGE', KEYS[2], 0, tonumber(ARGV[1]) - 1)) do
  -- As settle.lua packs them.
  local e = cmsgpack.unpack(redis.call('HGET', KEYS[1], letter))
  result[#result + 1] = {letter, e[5], e[4], e[7], e[8], e[9]}
end
return result

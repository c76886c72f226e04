-- Deletes a dead letter.
--
-- KEYS: the hash of dead letters, the sorted set with their order.
-- ARGV: id of the letter.
-- Returns 1, or 0 when there is no such letter.

redis.call('ZREM', KEYS[2], ARGV[1])
return redis.call('HDEL', KEYS[1], ARGV[1])

-- Functions that every script of the outbox uses: the build puts this file in front of each script.
-- Times are in milliseconds, by the clock of Redis.

local function now()
  local time = redis.call('TIME')
  return time[1] * 1000 + math.floor(time[2] / 1000)
end

-- The keys of one channel. Names that end in a colon are followed by an entry or a deduplication key.
local function channel_keys(base)
  return {
    -- Stream with one entry for each notification. Its consumer group is "workers".
    stream = base .. ':stream',
    -- Hash with a notification: dedup, status, why, body, created, attempts, lease.
    entry = base .. ':entry:',
    -- List of the entries with a deduplication key, oldest first.
    by_dedup = base .. ':key:',
    -- Sorted set of entries that are due or wait for their next attempt, by its time; 0: critical.
    due = base .. ':due',
    -- Sorted set of leased entries, by the end of the lease.
    leased = base .. ':until',
    -- Set of entries that a worker has read while an older entry of their key was waiting.
    blocked = base .. ':blocked',
    -- Hash with the last queued notification of a deduplication key: status, content, at; with the
    -- state of all alerts that were reported under the key: alerts; with '1' after an escalation:
    -- escalated; and with a resolved message that is not queued yet: over_body, over_created,
    -- over_content. Release 0.1.0 does not know alerts and escalated.
    last_queued = base .. ':told:',
    -- Sorted set of the monitors that see an alert, by the time at which their reports expire.
    holders = base .. ':holders:',
    -- Sorted set of deduplication keys whose resolved message waits until no monitor sees the alert, by
    -- the time of the next check.
    resolved = base .. ':over',
  }
end

-- The keys of an acknowledgement, which is valid for all channels: the monitor that received it, and
-- when it ends, if it ends by itself. Release 0.1.0 knows only the first one.
local function acknowledgement_keys(prefix, dedup)
  return prefix .. ':acked:' .. dedup, prefix .. ':acked_until:' .. dedup
end

-- Fails if the group exists, which is no error.
local function make_group(keys)
  redis.pcall('XGROUP', 'CREATE', keys.stream, 'workers', '0', 'MKSTREAM')
end

local function add_entry(keys, dedup, status, why, body, created)
  local id = redis.call('XADD', keys.stream, '*', 'dedup', dedup)
  redis.call('HSET', keys.entry .. id, 'dedup', dedup, 'status', status, 'why', why, 'body', body,
             'created', created, 'attempts', 0)
  redis.call('RPUSH', keys.by_dedup .. dedup, id)
end

-- Adds an entry to those that are due. Critical alerts are sent before all others.
local function make_due(keys, id, backoff)
  local entry = redis.call('HMGET', keys.entry .. id, 'status', 'body')
  local is_critical = entry[1] ~= 'resolved' and
                      string.find(entry[2] or '', '"severity":"critical"', 1, true)
  redis.call('ZADD', keys.due, backoff == 0 and is_critical and 0 or now() + backoff, id)
end

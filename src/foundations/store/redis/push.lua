-- Queues notifications: all of them, or none when a channel is full.
--
-- KEYS: the set of channels.
-- ARGV: prefix of the channels' keys, most entries of a channel, this monitor ('': no other monitor
--       uses the queue), time after which its reports expire; then for each notification: channel,
--       deduplication key, status, why, body, time of creation, content, time between reminders (0:
--       unknown).
-- Returns 'ok' or 'full'.

local prefix, max_waiting, monitor, expires_after = ARGV[1], tonumber(ARGV[2]), ARGV[3], ARGV[4]
local first, fields = 5, 8
local at = now()

for i = first, #ARGV, fields do
  if redis.call('XLEN', channel_keys(prefix .. ARGV[i]).stream) >= max_waiting then return 'full' end
end

local ranks = {info = 1, warning = 2, critical = 3}

-- `content` has "ID SEVERITY RESOLVED;" for each alert of a message, in any order.
local function each_alert(content)
  return string.gmatch(content or '', '([^ ;]*) ([^ ;]+) ([^ ;]+);')
end

-- True: the message says about an alert what no monitor has said yet.
local function has_news(known, content)
  for id, severity, resolved in each_alert(content) do
    local last = known[id]
    if not last or last.resolved ~= resolved then return true end
    if resolved == 'false' and (ranks[severity] or 0) > (ranks[last.severity] or 0) then
      return true
    end
  end
  return false
end

-- The state of the alerts after these messages, the newest one last.
local function states_after(...)
  local known = {}
  for _, content in ipairs({...}) do
    for id, severity, resolved in each_alert(content) do
      known[id] = {severity = severity, resolved = resolved}
    end
  end
  return known
end

local function to_content(known)
  local parts = {}
  for id, state in pairs(known) do
    parts[#parts + 1] = id .. ' ' .. state.severity .. ' ' .. state.resolved .. ';'
  end
  return table.concat(parts)
end

-- True: no monitor has queued this notification yet.
local function is_first(last, known, n)
  local since = at - tonumber(last.at or 0)
  if n.why == 'repeat' then
    -- The monitors have begun to count at different times.
    local interval = tonumber(n.repeat_interval)
    return not last.at or since >= (interval > 0 and interval * 0.9 or 60000)
  end
  if n.status == 'resolved' then
    return last.status ~= 'resolved' or (last.content ~= '' and has_news(known, n.content))
  end
  -- Each monitor makes the same digest.
  if n.why == 'digest' then return not last.status end
  if has_news(known, n.content) then return true end
  if n.why == 'updated' then return false end
  if n.why == 'escalated' then return last.escalated ~= '1' end
  if n.why == 'new' or n.why == 'changed' then
    return n.status == 'acknowledged' and last.status ~= 'acknowledged'
  end
  return since >= 60000
end

-- True: the alert has become worse than what was acknowledged, or others have joined it. Without known
-- states, which Redis may have lost, that is not certain.
local function ends_acknowledgement(known, n)
  return (n.why == 'new' or n.why == 'changed') and next(known) and has_news(known, n.content)
end

-- Several monitors that see the same alerts push the same notifications. True: this one is to be
-- queued.
local function is_new(keys, n)
  if monitor == '' or n.why == 'test' then return true end
  local last_queued, holders = keys.last_queued .. n.dedup, keys.holders .. n.dedup
  redis.call('ZREMRANGEBYSCORE', holders, '-inf', at)
  local fields_of_last = redis.call('HMGET', last_queued, 'status', 'content', 'at', 'alerts', 'escalated')
  local last = {status = fields_of_last[1], content = fields_of_last[2], at = fields_of_last[3],
                alerts = fields_of_last[4], escalated = fields_of_last[5]}
  -- Release 0.1.0 writes only the content.
  local known = states_after(last.alerts or '', last.content or '')

  local acknowledged, acknowledged_until = acknowledgement_keys(prefix, n.dedup)
  local acknowledged_on = redis.call('GET', acknowledged)
  if n.status == 'acknowledged' then
    redis.call('SET', acknowledged, monitor, 'PX', expires_after)
  elseif acknowledged_on and (acknowledged_on == monitor or ends_acknowledgement(known, n)) then
    redis.call('DEL', acknowledged, acknowledged_until)
    acknowledged_on = nil
  end

  if n.status == 'resolved' then
    redis.call('ZREM', holders, monitor)
    local holder = redis.call('ZREVRANGE', holders, 0, 0, 'WITHSCORES')
    if holder[2] then
      -- Another monitor still sees the alert: claim.lua queues this message when none does.
      redis.call('HSET', last_queued, 'over_body', n.body, 'over_created', n.created,
                 'over_content', n.content)
      redis.call('ZADD', keys.resolved, holder[2], n.dedup)
      return false
    end
    redis.call('DEL', acknowledged, acknowledged_until)
  else
    redis.call('ZADD', holders, at + tonumber(expires_after), monitor)
    redis.call('PEXPIRE', holders, expires_after)
  end
  redis.call('ZREM', keys.resolved, n.dedup)
  if acknowledged_on and (n.why == 'repeat' or n.why == 'escalated') then
    -- A channel that never received the alert does not need its resolved message.
    if not last.status then
      redis.call('HSET', last_queued, 'status', 'resolved', 'content', '', 'at', at)
      redis.call('EXPIRE', last_queued, 30 * 86400)
    end
    return false
  end
  if not is_first(last, known, n) then return false end
  local is_new_incident = last.status == 'resolved' and n.status ~= 'resolved'
  local alerts = is_new_incident and n.content or
                 to_content(states_after(last.alerts or '', last.content or '', n.content))
  redis.call('HSET', last_queued, 'status', n.status, 'content', n.content, 'at', at, 'alerts', alerts)
  if n.why == 'escalated' then redis.call('HSET', last_queued, 'escalated', '1') end
  if n.status == 'resolved' then redis.call('HDEL', last_queued, 'escalated') end
  redis.call('EXPIRE', last_queued, 30 * 86400)
  return true
end

-- The set of the alerts' page keys, as in model::page_key().
local function pages_of(body)
  local pages = {}
  for _, alert in ipairs(cjson.decode(body).alerts) do
    pages[alert.page or alert.incident or alert.id] = true
  end
  return pages
end

-- True: `newer` resolves an alert of `waiting`. An alert that moves to another page is listed twice.
local function ends_alert_of(waiting, newer)
  if waiting == '' or not string.find(newer, '"resolved":true', 1, true) then return false end
  local fires = {}
  for _, alert in ipairs(cjson.decode(newer).alerts) do
    fires[alert.id] = fires[alert.id] or not alert.resolved
  end
  for _, alert in ipairs(cjson.decode(waiting).alerts) do
    if fires[alert.id] == false then return true end
  end
  return false
end

-- Later messages repeat neither an end, nor the page of a problem that a worse one hides. An end must
-- not arrive without its start.
local function can_replace(waiting, newer)
  if string.find(waiting, '"resolved":true', 1, true) then return false end
  if ends_alert_of(waiting, newer) then return false end
  if not string.find(waiting, '"destination":', 1, true) then return true end
  local kept = pages_of(newer)
  for page in pairs(pages_of(waiting)) do
    if not kept[page] then return false end
  end
  return true
end

-- Replaces the newest entry of the key where it waits and has the same status.
local function replace(keys, n)
  local newest = redis.call('LINDEX', keys.by_dedup .. n.dedup, -1)
  if not newest then return false end
  local entry = keys.entry .. newest
  local leased_until = redis.call('ZSCORE', keys.leased, newest)
  local waiting = redis.call('HGET', entry, 'body') or ''
  if leased_until and tonumber(leased_until) > at then return false end
  if not can_replace(waiting, n.body) then return false end
  if redis.call('HGET', entry, 'status') ~= n.status then return false end
  -- The channel has received neither: it stays a new alert, or an escalated one.
  local waiting_why = redis.call('HGET', entry, 'why')
  if waiting_why ~= 'new' and waiting_why ~= 'escalated' and n.why ~= 'updated' then
    redis.call('HSET', entry, 'why', n.why)
  end
  -- Later messages do not repeat this news. Lua cannot encode the body: its times have 19 digits.
  local body = n.body
  local news = '"got_worse":true'
  if string.find(waiting, news, 1, true) and not string.find(body, news, 1, true) then
    body = '{' .. news .. ',' .. string.sub(body, 2)
  end
  redis.call('HSET', entry, 'body', body)
  -- It may be critical now.
  local due = redis.call('ZSCORE', keys.due, newest)
  if due and tonumber(due) <= at then make_due(keys, newest, 0) end
  return true
end

for i = first, #ARGV, fields do
  local n = {dedup = ARGV[i + 1], status = ARGV[i + 2], why = ARGV[i + 3], body = ARGV[i + 4],
             created = ARGV[i + 5], content = ARGV[i + 6], repeat_interval = ARGV[i + 7]}
  local keys = channel_keys(prefix .. ARGV[i])
  redis.call('SADD', KEYS[1], ARGV[i])
  make_group(keys)
  if is_new(keys, n) and not replace(keys, n) then
    add_entry(keys, n.dedup, n.status, n.why, n.body, n.created)
  end
end
return 'ok'

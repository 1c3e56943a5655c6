/**
 * Does in the target what the stream commands of Redis 8 do, whose effects depend on the consumer groups. Its arguments are the action;
 * the policy, or for XNACK the new number of deliveries; the threshold of a trim, or the group; and IDs.
 */
export const STREAM_SCRIPT = `
local key, action, policy, subject = KEYS[1], ARGV[1], ARGV[2], ARGV[3]
if redis.call('EXISTS', key) == 0 then return end

local function sortable(id)
  local ms, sequence = id:match('^0*(%d+)-0*(%d+)$')
  return string.rep('0', 20 - #ms) .. ms .. string.rep('0', 20 - #sequence) .. sequence
end

local groups = {}
for index, facts in ipairs(policy == 'KEEPREF' and {} or redis.call('XINFO', 'GROUPS', key)) do
  local named = {}
  for at = 1, #facts, 2 do named[facts[at]] = facts[at + 1] end
  groups[index] = { name = named['name'], last = sortable(named['last-delivered-id']) }
end

local function pending(group, id) return redis.call('XPENDING', key, group, id, id, 1)[1] end

local function may_delete(id)
  for _, group in ipairs(groups) do
    if policy == 'DELREF' then redis.call('XACK', key, group.name, id)
    elseif sortable(id) > group.last or pending(group.name, id) then return false end
  end
  return true
end

if action == 'MAXLEN' or action == 'MINID' then
  local start, is_first = '-', true
  while action == 'MINID' or redis.call('XLEN', key) > tonumber(subject) do
    local entry = redis.call('XRANGE', key, start, '+', 'COUNT', 1)[1]
    if not entry or (action == 'MINID' and sortable(entry[1]) >= sortable(subject)) then break end
    if not may_delete(entry[1]) then is_first = false
    elseif is_first then redis.call('XTRIM', key, 'MAXLEN', redis.call('XLEN', key) - 1)
    else redis.call('XDEL', key, entry[1]) end
    start = '(' .. entry[1]
  end
end

for at = 4, #ARGV do
  local id = ARGV[at]
  if action == 'XDELEX' or action == 'XACKDEL' then
    if (action == 'XDELEX' or redis.call('XACK', key, subject, id) == 1) and may_delete(id) then redis.call('XDEL', key, id) end
  else
    local before = pending(subject, id)
    local exists = #redis.call('XRANGE', key, id, id) == 1
    if before and not exists then return redis.error_reply('ERR the pending message ' .. id .. ' was deleted from the stream') end
    if before or (exists and action == 'XNACK FORCE') then
      local count = before and before[4] or 0
      local deliveries = tonumber(policy) and policy or string.format('%.0f', math.max(0, policy == 'SILENT' and count - 1 or count))
      redis.call('XCLAIM', key, subject, '', 0, id, 'TIME', 0, 'RETRYCOUNT', deliveries, 'FORCE', 'JUSTID')
    end
  end
end
`;

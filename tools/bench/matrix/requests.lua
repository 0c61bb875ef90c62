-- The script of wrk.py. It prints the rate of successes, two latencies in microseconds, and the number of failures.
local method, path, body, groups, members, seed
local count = 0

function init(arguments)
  method, path, body = arguments[1], arguments[2], arguments[3]
  groups, members, seed = tonumber(arguments[4]), tonumber(arguments[5]), arguments[6]
  math.randomseed(tonumber(seed))
end

function request()
  count = count + 1
  local group = math.random(groups) - 1
  local names = { group = group, key = group .. '/' .. (math.random(members) - 1), new = seed .. '-' .. count }
  local content = body:find('<', 1, true) and body:gsub('<(%l+)>', names) or body
  return wrk.format(method, (path:gsub('<(%l+)>', names)), nil, method ~= 'GET' and content or nil)
end

function done(summary, latency)
  local errors = summary.errors
  local failed = errors.connect + errors.read + errors.write + errors.status + errors.timeout
  local rate = (summary.requests - errors.status) / summary.duration * 1e6
  print(rate, latency:percentile(50), latency:percentile(99), failed)
end

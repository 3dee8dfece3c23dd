# Like the programs that use rounds.js.
require "json"
require "redis"

$stdout.sync = true
redis = Redis.new
keys = %w[ruby:a ruby:b]

(1..).each do |number|
  break if IO.select([$stdin], nil, nil, 0.1)

  redis.multi { |transaction| keys.each { |key| transaction.set(key, number) } }
  values = redis.eval("return redis.call('mget', unpack(KEYS))", keys: keys)
  raise "read #{values} after #{number}" unless values == [number.to_s] * 2

  puts "round"
rescue Redis::BaseConnectionError
  next
rescue Redis::CommandError => error
  raise unless error.message.start_with?("UNKNOWNOUTCOME", "CLUSTERDOWN", "TRYAGAIN")
end

print JSON.generate(mode: redis.info["redis_mode"], keys: redis.scan_each(match: "ruby:*").to_a.sort)

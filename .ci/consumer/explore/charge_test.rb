require "minitest/autorun"
require "redis"

class ChargeTest < Minitest::Test
  def setup
    @redis = Redis.new(url: ENV.fetch("REDIS_URL"), reconnect_attempts: 0)
    @redis.flushdb
    @redis.incrby("fixture", 1)
  end

  def test_counts_a_visit
    begin
      @redis.incrby("visits", 1)
    rescue Redis::BaseConnectionError
      @redis.incrby("visits", 1) unless @redis.get("visits")
    end
    assert_equal "1", @redis.get("visits")
  end

  def test_charges_once
    begin
      @redis.incrby("charged", 10)
    rescue Redis::BaseConnectionError
      # The planted bug: the first attempt may have been carried out.
      @redis.incrby("charged", 10)
    end
    assert_equal "10", @redis.get("charged")
  end
end

# Notes where the project calls redis-rb or redis-client, and where a test waits. protocol.ts describes the lines.
require_relative "conclave_frames"

module ConclavePlaces
  PATH = ENV["CONCLAVE_EXPLORE_PLACES"]
  SENT_BYTES_MAX = 16 * 1024
  # This is the clock that Node.js uses.
  CLOCK = RUBY_PLATFORM.include?("darwin") ? Process::CLOCK_MONOTONIC_RAW : Process::CLOCK_MONOTONIC
  # A test may replace these.
  READ_CLOCK = Process.method(:clock_gettime)
  APPEND = File.method(:write)

  @count, @traces, @signal = 0, {}, nil

  class << self
    # Call this whenever the body of a class or a module ends.
    def watch(owner, name)
      case name
      when "Redis::Client"
        # From version 5 on, redis-rb has neither method, and sends through redis-client.
        trace(owner, :call_with_timeout) { |point| enclose(point) }
        trace(owner, :process) do |point|
          enclose(point)
          sent("redis-rb", first_argument(point), resends: true) if point.event == :call
        end
      when "RedisClient"
        trace(owner, :ensure_connected) { |point| enclose(point) }
      when "RedisClient::ConnectionMixin"
        trace(owner, :call, [:call]) { |point| sent("redis-client", [first_argument(point)]) }
        trace(owner, :call_pipelined, [:call]) { |point| sent("redis-client", first_argument(point)) }
      end
    end

    def follow_test
      @test_pid, @test_thread = Process.pid, Thread.current
      await_signal
    end

    private

    # A trace with a target costs nothing in other methods.
    def trace(owner, name, events = %i[call return])
      return unless owner.method_defined?(name) || owner.private_method_defined?(name)
      @traces[[owner, name]] ||= TracePoint.new(*events) { |point| quietly { yield point } }.tap do |trace|
        quietly { trace.enable(target: owner.instance_method(name)) }
      end
    end

    # A place is never worth failing a test.
    def quietly
      yield
    rescue StandardError
      nil
    end

    def first_argument(point)
      point.binding.local_variable_get(point.parameters[0][1])
    end

    # The calls in which this fiber stands, innermost last.
    def calls
      Thread.current[:conclave_calls] ||= []
    end

    # Follows a method within which the client repeats requests. One that a blocking command calls continues the same call.
    def enclose(point)
      if point.event == :call
        id = calls.last[:id] if calls.dig(-1, :method) == :call_with_timeout
        calls.push({ id: id || "#{Process.pid}.#{@count += 1}", method: point.method_id })
      else
        write(type: "done", call: calls.pop[:id], atMs: now_ms)
      end
    end

    def sent(client, commands, resends: false)
      commands, frames = commands.map { |command| words_of(command) }, ConclaveFrames.project_frames(caller_locations)
      write(type: "sent", call: calls.last[:id], atMs: now_ms, client: client, resends: resends, commands: commands, frames: frames)
      await_signal
    end

    def words_of(command)
      words = command.flatten(1).map { |word| word.to_s.b }
      if words[0].match?(/\Aeval(_ro)?\z/i)
        require "digest/sha1"
        words[1] = Digest::SHA1.hexdigest(words[1])
      end
      words.map { |word| word[0, SENT_BYTES_MAX].encode("UTF-8", "ISO-8859-1") }
    end

    # The explorer ends a hung test with SIGTERM, which Ruby raises while all threads still stand where they wait.
    def await_signal
      @traces[:signal] ||= TracePoint.trace(:raise) do |point|
        next unless point.raised_exception.is_a?(SignalException) && !point.raised_exception.equal?(@signal)
        @signal = point.raised_exception
        quietly { sample }
      end
    end

    def sample
      is_test = @test_pid == Process.pid
      frames = ConclaveFrames.project_frames((is_test ? @test_thread : Thread.main).backtrace_locations)
      write(type: "waiting", isTest: is_test, frames: frames) unless frames.empty?
    end

    def now_ms
      READ_CLOCK.call(CLOCK, :float_millisecond)
    end

    def write(line)
      # By now, Bundler has chosen the version.
      require "json" unless defined?(JSON.generate)
      APPEND.call(PATH, "#{JSON.generate(line)}\n", mode: "ab")
    end
  end

  # A client may be there already if the runner, and not RUBYOPT, has loaded this file.
  %w[Redis::Client RedisClient RedisClient::ConnectionMixin].each do |name|
    watch(Object.const_get(name), name) if Object.const_defined?(name)
  end
  name_of = Module.instance_method(:name)
  TracePoint.trace(:end) { |point| watch(point.self, name_of.bind(point.self).call) }
end

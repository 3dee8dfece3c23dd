# The adapter of `conclave explore` for Minitest. docs/ADAPTERS.md has the protocol.
# Ruby loads this before every program, so it requires nothing until Bundler has chosen the versions of the gems.
module ConclaveMinitest
  SOCKET_VARIABLE = "CONCLAVE_EXPLORE_SOCKET".freeze

  class << self
    # The selected tests by class and method, and those of them that have begun.
    attr_reader :ids, :begun

    def connected(path)
      require "json"
      require "socket"
      @pid, @socket = Process.pid, UNIXSocket.new(path)
      tell "hello", version: 1, runner: "minitest"
      yield
    ensure
      # Closing would not do while a fork has the socket.
      @socket&.shutdown if Process.pid == @pid
    end

    def tell(type, **fields)
      return if Process.pid != @pid
      @socket.puts JSON.generate({ type: type, **fields })
      @socket.readline
    rescue EOFError, SystemCallError
      STDERR.puts "The connection to conclave explore has closed, so the tests stop."
      exit! 1
    end

    def select(path)
      wanted = path && JSON.parse(File.read(path, encoding: "UTF-8")).group_by { |test| test.values_at("file", "name") }
      @ids, @begun, uses = {}, {}, Hash.new(0)
      Minitest::Runnable.runnables.select { |suite| suite < Minitest::Test }.each do |suite|
        suite.singleton_class.prepend Selected
        suite.public_instance_methods.grep(/^test_/).each do |method|
          file = suite.instance_method(method).source_location&.first || $0
          file, name = text(File.exist?(file) ? File.realpath(file) : File.expand_path(file)), text("#{suite.name}##{method}")
          count = uses[[file, name]] += 1
          name += " ##{count}" if count > 1
          @ids[[suite, method.to_s]] = { file: file, name: name } if !wanted || wanted[[file, name]]
        end
      end
    end

    def outcome(failure)
      return { result: "passed" } unless failure
      return { result: "skipped" } if failure.is_a?(Minitest::Skip)
      errors = [failure.error]
      errors << errors.last.cause while errors.last.cause && errors.size < 10
      message = errors.map { |error| "#{error.class}: #{text(error.message)}" }.join("\n")
      { result: "failed", message: message.gsub(/\e\[[0-9;]*m/, "")[0, 4000] }
    end

    def text(bytes)
      bytes.to_s.dup.force_encoding("UTF-8").scrub
    end
  end

  module Run
    def run(*)
      path = ENV.delete(SOCKET_VARIABLE) or return super
      selection = ENV["CONCLAVE_EXPLORE_TESTS"]
      ENV["SEED"] ||= "1"
      self.parallel_executor = Minitest::Parallel::Executor.new(1)
      ConclaveMinitest.connected(path) do
        ConclaveMinitest.select(selection)
        (selection && ConclaveMinitest.ids.empty?) || super
      end
    end
  end

  module Selected
    def runnable_methods
      super.select { |method| ConclaveMinitest.ids.key?([self, method]) }
    end
  end

  module Test
    def run
      id = ConclaveMinitest.ids&.[]([self.class, name])
      # A plugin may repeat a test.
      return super if !id || ConclaveMinitest.begun[id]
      ConclaveMinitest.begun[id] = true
      ConclaveMinitest.tell "setup", **id
      extend Phases
      super.tap { ConclaveMinitest.tell "end", **ConclaveMinitest.outcome(failure) }
    end
  end

  # This extends the test itself, so that it encloses the hooks of its class and of all libraries.
  module Phases
    def after_setup
      super
      @conclave_body = ConclaveMinitest.tell("body")
    end

    def before_teardown
      ConclaveMinitest.tell "teardown" if defined?(@conclave_body)
      super
    end
  end

  # Minitest 6 loads no plugins by itself, so this waits for its definition.
  if ENV[SOCKET_VARIABLE]
    name_of = Module.instance_method(:name)
    TracePoint.trace(:end) do |trace|
      next unless name_of.bind(trace.self).call == "Minitest::Test"
      trace.disable
      Minitest.singleton_class.prepend Run
      Minitest::Test.prepend Test
    end
  end
end

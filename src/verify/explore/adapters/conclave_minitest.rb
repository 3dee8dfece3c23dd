# The adapter of `conclave explore` for Minitest. docs/ADAPTERS.md has the protocol.
# Ruby loads this before every program, so it requires nothing until Bundler has chosen the versions of the gems.
require_relative "conclave_places" if ENV["CONCLAVE_EXPLORE_PLACES"]

module ConclaveMinitest
  SOCKET_VARIABLE = "CONCLAVE_EXPLORE_SOCKET".freeze
  GATE_VARIABLE = "CONCLAVE_EXPLORE_GATE".freeze
  TESTS_VARIABLE = "CONCLAVE_EXPLORE_TESTS".freeze
  SKIP_VARIABLE = "CONCLAVE_EXPLORE_SKIP".freeze
  RERUN_VARIABLE = "CONCLAVE_EXPLORE_RERUN".freeze

  class << self
    # The selected tests by class and method, and those of them that have begun.
    attr_reader :ids, :begun

    # Returns whether the adapter takes part in this run.
    def connect
      open_gate
      path = ENV.delete(SOCKET_VARIABLE) or return false
      require "json"
      require "socket"
      @pid, @socket = Process.pid, UNIXSocket.new(path)
      return decline unless defined?(Minitest::Parallel::Executor)
      # Closing would not do while a fork has the socket.
      at_exit { @socket.shutdown if Process.pid == @pid }
      tell "hello", version: 1, runner: "minitest"
      SimpleCov.singleton_class.prepend UnsavedCoverage if ENV[RERUN_VARIABLE] && defined?(SimpleCov)
      true
    end

    def decline
      tell "decline", runner: "minitest", reason: "Minitest #{Minitest::VERSION} is too old for the adapter. Use Minitest 5.1 or later."
      @socket.close
      false
    end

    # It may be too early to load the JSON parser.
    def exit_if_unwanted
      return unless ENV[SOCKET_VARIABLE] && ENV[TESTS_VARIABLE]
      exit if !File.binread(ENV[TESTS_VARIABLE]).include?("{") && connect
    end

    # This comes before the test files load, since one of them may fail to. It is too early to load JSON then.
    def open_gate
      return if defined?(@gate) || !ENV[SOCKET_VARIABLE] || !ENV[GATE_VARIABLE]
      require "socket"
      @gate_pid, @gate = Process.pid, UNIXSocket.new(ENV[GATE_VARIABLE])
      ask @gate, %({"type":"start","runner":"minitest","command":"#{[Dir.pwd, $0, ARGV].inspect.unpack1("H*")}"})
    end

    def choose_exit_code(error)
      return if !defined?(@gate) || Process.pid != @gate_pid || error.is_a?(SignalException)
      own = error.is_a?(SystemExit) ? error.status : (error ? 1 : 0)
      chosen = ask(@gate, %({"type":"exit","code":#{own}})).to_i
      exit chosen if chosen != own
    end

    def tell(type, **fields)
      ask @socket, JSON.generate({ type: type, **fields }) if Process.pid == @pid
    end

    def ask(socket, line)
      socket.puts line
      socket.readline
    rescue EOFError, SystemCallError
      STDERR.puts "The connection to conclave explore has closed, so the tests stop."
      exit! 1
    end

    def listed_tests(variable)
      ENV[variable] && JSON.parse(File.read(ENV[variable], encoding: "UTF-8")).group_by { |test| test.values_at("file", "name") }
    end

    def select
      wanted, unwanted = listed_tests(TESTS_VARIABLE), listed_tests(SKIP_VARIABLE) || {}
      @ids, @begun, uses = {}, {}, Hash.new(0)
      Minitest::Runnable.runnables.select { |suite| suite < Minitest::Test }.each do |suite|
        suite.singleton_class.prepend Selected
        suite.public_instance_methods.grep(/^test_/).each do |method|
          file = suite.instance_method(method).source_location&.first || $0
          file, name = text(File.exist?(file) ? File.realpath(file) : File.expand_path(file)), text("#{suite.name}##{method}")
          count = uses[[file, name]] += 1
          name += " ##{count}" if count > 1
          @ids[[suite, method.to_s]] = { file: file, name: name } if wanted ? wanted[[file, name]] : !unwanted[[file, name]]
        end
      end
    end

    def outcome(failure = nil, *others)
      return { result: "passed" } unless failure
      return { result: "skipped" } if failure.is_a?(Minitest::Skip)
      reported = others.map { |other| describe_failure(other) }.join("\n")[0, 4000]
      { result: "failed", message: describe_failure(failure), **(others.empty? ? {} : { reported: reported }) }
    end

    def describe_failure(failure)
      errors = [failure.error]
      errors << errors.last.cause while errors.last.cause && errors.size < 10
      message = errors.map { |error| "#{error.class}: #{text(error.message)}" }.join("\n")
      message.gsub(/\e\[[0-9;]*m/, "")[0, 4000]
    end

    def text(bytes)
      bytes.to_s.dup.force_encoding("UTF-8").scrub
    end
  end

  module Run
    def autorun
      ConclaveMinitest.open_gate
      ConclaveMinitest.exit_if_unwanted
      super
    end

    def process_args(*)
      ENV["SEED"] ||= "1"
      super
    end

    # Only now are all tests defined, since Rails 8.1 loads their files while Minitest reads its arguments.
    def init_plugins(options)
      built_in = reporter.reporters.dup
      super
      return unless ConclaveMinitest.connect
      ConclaveMinitest.select
      # Done earlier, this would recurse endlessly with a library that wraps `run` through an alias, as minitest-reporters does.
      Minitest::Test.prepend Test
      self.parallel_executor = Minitest::Parallel::Executor.new(1)
      options.delete(:fail_fast)
      return unless ENV[RERUN_VARIABLE]
      # The reporters of plugins store results and durations. minitest-reporters also calls its own around each test.
      reporter.reporters.replace(built_in)
      Minitest::Reporters.reporters = [] if defined?(Minitest::Reporters.reporters)
    end

    # The user's filter may match only tests that are left out.
    def empty_run!(*)
      ENV.key?(TESTS_VARIABLE) || ENV.key?(SKIP_VARIABLE) || super
    end
  end

  # SimpleCov would store the coverage of a partial run, and fail it for its threshold.
  module UnsavedCoverage
    def run_exit_tasks!(*); end
  end

  # These classes of minitest-reporters delete the last reports as soon as they are instantiated.
  module KeptReports
    CLASSES = %w[Minitest::Reporters::JUnitReporter Minitest::Reporters::HtmlReporter].freeze

    def new(*)
      Minitest::Reporters::BaseReporter.new
    end
  end

  module Selected
    def runnable_methods
      super.select { |method| ConclaveMinitest.ids.key?([self, method]) }
    end
  end

  module Test
    def run
      id = ConclaveMinitest.ids[[self.class, name]]
      # A plugin may repeat a test.
      return super if !id || ConclaveMinitest.begun[id]
      ConclaveMinitest.begun[id] = true
      ConclaveMinitest.tell "setup", **id
      ConclavePlaces.follow_test if defined?(ConclavePlaces)
      extend Phases
      super.tap { ConclaveMinitest.tell "end", **ConclaveMinitest.outcome(*failures) }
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

  # The first handler runs last, after those of Minitest and SimpleCov.
  at_exit { choose_exit_code($!) } if ENV[GATE_VARIABLE]

  if ENV[SOCKET_VARIABLE] && defined?(Minitest::Test)
    Minitest.singleton_class.prepend Run
  elsif ENV[SOCKET_VARIABLE]
    # Minitest 6 loads no plugins by itself, so this waits for its definition.
    name_of = Module.instance_method(:name)
    TracePoint.trace(:end) do |trace|
      case name_of.bind(trace.self).call
      when "Minitest::Test" then Minitest.singleton_class.prepend Run
      when *KeptReports::CLASSES then trace.self.extend KeptReports if ENV[RERUN_VARIABLE]
      end
      trace.disable if ids
    end
  end
end

# The adapter of `conclave explore` for Minitest.
require_relative "conclave_connection"

module ConclaveMinitest
  class << self
    # The selected tests by class and method, and those of them that have begun.
    attr_reader :ids, :begun

    # Returns whether the adapter takes part in this run.
    def connect
      reason = "Minitest #{Minitest::VERSION} is too old for the adapter. Use Minitest 5.1 or later."
      ConclaveConnection.connect("minitest", defined?(Minitest::Parallel::Executor) ? nil : reason)
    end

    def select
      @ids, @begun = {}, {}
      Minitest::Runnable.runnables.select { |suite| suite < Minitest::Test }.each do |suite|
        suite.singleton_class.prepend Selected
        suite.public_instance_methods.grep(/^test_/).each do |method|
          file = suite.instance_method(method).source_location&.first || $0
          id = ConclaveConnection.choose(file, "#{suite.name}##{method}")
          @ids[[suite, method.to_s]] = id if id
        end
      end
    end
  end

  module Run
    def autorun
      ConclaveConnection.open_gate("minitest")
      exit if ConclaveConnection.nothing_selected? && ConclaveMinitest.connect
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
      return unless ConclaveConnection.rerun?
      # The reporters of plugins store results and durations. minitest-reporters also calls its own around each test.
      reporter.reporters.replace(built_in)
      Minitest::Reporters.reporters = [] if defined?(Minitest::Reporters.reporters)
    end

    # The user's filter may match only tests that are left out.
    def empty_run!(*)
      ConclaveConnection.partial? || super
    end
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
      ConclaveConnection.setup(id)
      extend Phases
      super.tap { ConclaveConnection.finish(failures.map(&:error), skipped: skipped?) }
    end
  end

  # This extends the test itself, so that it encloses the hooks of its class and of all libraries.
  module Phases
    def after_setup
      super
      ConclaveConnection.body
    end

    def before_teardown
      ConclaveConnection.teardown
      super
    end
  end

  if ConclaveConnection.available? && defined?(Minitest::Test)
    Minitest.singleton_class.prepend Run
  elsif ConclaveConnection.available?
    # Minitest 6 loads no plugins by itself, so this waits for its definition.
    name_of = Module.instance_method(:name)
    TracePoint.trace(:end) do |trace|
      case name_of.bind(trace.self).call
      when "Minitest::Test" then Minitest.singleton_class.prepend Run
      when *KeptReports::CLASSES then trace.self.extend KeptReports if ConclaveConnection.rerun?
      end
      trace.disable if ids
    end
  end
end

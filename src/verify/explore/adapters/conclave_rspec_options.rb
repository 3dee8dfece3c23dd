# Sets the options with which RSpec loads its adapter. Ruby loads this through RUBYOPT, since some of them must be in place before
# spec_helper.rb runs, and RSpec has no hook that early.
require_relative "conclave_connection"

module ConclaveRSpecOptions
  class << self
    def prepare
      require "shellwords"
      words = Shellwords.split(ENV.fetch("SPEC_OPTS", "")) + ["--require", File.join(__dir__, "conclave_rspec")]
      unless misfit
        ConclaveConnection.open_gate("rspec")
        exit if ConclaveConnection.nothing_selected?
        set_default_seed
        words = without_reports(words) if ConclaveConnection.rerun?
        words << "--no-fail-fast"
      end
      ENV["SPEC_OPTS"] = Shellwords.join(words)
    end

    # Returns the cause and the cure if the adapter does not fit.
    def misfit
      version = RSpec::Core::Version::STRING
      "RSpec #{version} is too old for the adapter. Use RSpec 3.3 or later." if (version.split(".").map(&:to_i) <=> [3, 3]) < 0
    end

    private

    # Setting a seed also makes the order random. The project's own choice of either comes later, and so prevails.
    def set_default_seed
      return unless File.basename($0) == "rspec"
      RSpec.configure do |config|
        config.seed = 1
        config.order = :defined
      end
    end

    # A formatter in SPEC_OPTS displaces those of the command and of .rspec.
    def without_reports(words)
      kept = [nil, *words].each_cons(2).reject do |before, word|
        %w[-f -o --format --out].include?(before) || word.start_with?("-f", "-o", "--format", "--out")
      end
      kept.map(&:last) + %w[--format progress]
    end
  end

  if ConclaveConnection.available? && !defined?(RSpec::Core::Runner)
    name_of = Module.instance_method(:name)
    TracePoint.trace(:end) do |definition|
      next unless name_of.bind(definition.self).call == "RSpec::Core::Runner"
      TracePoint.new(:call) { prepare if ConclaveConnection.available? }.enable(target: definition.self.method(:run))
      definition.disable
    end
  end
end

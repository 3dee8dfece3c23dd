# Finds the project's own frames in a stack.
require "rbconfig"

module ConclaveFrames
  # The language itself raises these at a mistake in the code.
  CRASHES = [NameError, NoMethodError, TypeError, ArgumentError, IndexError, KeyError, FrozenError, ZeroDivisionError].freeze

  @files = {}

  class << self
    def project_frames(locations)
      locations.take_while { |location| !location.path.to_s.end_with?("/minitest/test.rb", "/rspec/core/example.rb") }.map do |location|
        file = @files.fetch(location.absolute_path) { |path| @files[path] = project_file(path) }
        file && { file: file, line: location.lineno, function: location.base_label.sub(/\A<.*>\z/, "") }
      end.compact.chunk { |frame| frame.values_at(:file, :line) }.map do |_, frames|
        # A method that is written in C has the line of its caller.
        frames.last
      end
    end

    # Returns the frames of an error that the project's own code has caused by mistake. For any other error, the list is empty.
    def crashed_at(error)
      return [] unless CRASHES.include?(error.class)
      # What the standard library raises is the mistake of its caller.
      locations = error.backtrace_locations.to_a.drop_while { |one| one.path.to_s.start_with?("<", "#{RbConfig::CONFIG["rubylibdir"]}/") }
      top = project_frames(locations.first(1)).first or return []
      on_purpose = File.binread(top[:file]).lines[top[:line] - 1].to_s.match?(/\b#{error.class}\b/)
      on_purpose ? [] : project_frames(locations)
    end

    private

    def project_file(path)
      return unless path && File.file?(path) && !path.match?(%r{/lib/redis_client[/.]})
      folders = [__dir__, *RbConfig::CONFIG.values_at("rubylibprefix", "rubyarchdir", "vendordir", "sitedir", "bindir")]
      folders += Gem.path + Gem.default_path + [Gem.bindir] if defined?(Gem)
      File.realpath(path).force_encoding("UTF-8") if folders.compact.none? { |folder| path.start_with?("#{folder}/") }
    end
  end
end

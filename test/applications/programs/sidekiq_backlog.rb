# Queues JOBS jobs at REDIS_URL, and then starts a worker at OTHER_REDIS_URL, which loads this file too.
require 'json'
require 'sidekiq'
require 'sidekiq/api'
require 'tempfile'

Sidekiq.logger = Sidekiq::Logger.new($stderr, level: :warn)
# Otherwise every job prints a warning about how Sidekiq calls BRPOP.
Redis.silence_deprecations = true

# The record of runs is a file, so that it does not depend on the store under test.
class Record
  include Sidekiq::Worker

  def perform(number)
    File.write(ENV.fetch('RUNS_FILE'), "#{number}\n", mode: 'a')
  end
end

unless Sidekiq.server?
  numbers = (0...Integer(ARGV[0])).to_a
  numbers.each_slice(1000) { |slice| Sidekiq::Client.push_bulk('class' => Record, 'args' => slice.zip) }
  queue = Sidekiq::Queue.new
  waiting = queue.size

  file = Tempfile.new('conclave-sidekiq')
  variables = { 'REDIS_URL' => ENV.fetch('OTHER_REDIS_URL'), 'RUNS_FILE' => file.path }
  worker = spawn(variables, 'sidekiq', '--require', File.expand_path(__FILE__), '--concurrency', '50', out: :err)
  until (size = queue.size).zero?
    abort 'The worker has ended early.' if Process.wait(worker, Process::WNOHANG)
    warn "Sidekiq: #{size} waiting"
    sleep 3
  end
  # A job that the worker has just fetched would go back into the queue at the signal.
  300.times { File.foreach(file.path).count < numbers.size ? sleep(0.1) : break }
  Process.kill('TERM', worker)
  Process.wait(worker)

  runs = File.foreach(file.path).map(&:to_i)
  left = queue.size + Sidekiq::RetrySet.new.size + Sidekiq::DeadSet.new.size
  puts JSON.generate(waiting: waiting, runs: runs.size, missing: numbers - runs, left: left)
end

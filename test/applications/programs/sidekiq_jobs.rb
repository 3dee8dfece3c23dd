# Runs jobs with Sidekiq. The worker process loads this file too.
require 'json'
require 'sidekiq'
require 'sidekiq/api'

Sidekiq.logger = Sidekiq::Logger.new($stderr, level: :warn)
Sidekiq.options[:poll_interval_average] = 0.2

# Sidekiq leaves its heartbeat running. A beat at the last moment would register the worker again after it has left.
Sidekiq.on(:shutdown) { Thread.list.find { |thread| thread.name == 'heartbeat' }.kill }

class Square
  include Sidekiq::Worker

  def perform(number)
    Sidekiq.redis { |redis| redis.hset('sidekiq:squares', number, number * number) }
  end
end

class Broken
  include Sidekiq::Worker
  sidekiq_options retry: 0

  def perform
    raise 'broken'
  end
end

unless Sidekiq.server?
  Sidekiq::Client.push_bulk('class' => Square, 'args' => (0...40).map { |number| [number] })
  Square.perform_in(0.2, 100)
  Broken.perform_async
  waiting = Sidekiq::Queue.new.size

  worker = spawn('sidekiq', '--require', File.expand_path(__FILE__), '--concurrency', '4', out: :err)
  squares = -> { Sidekiq.redis { |redis| redis.hvals('sidekiq:squares') } }
  sleep 0.05 until squares.call.size == 41 && Sidekiq::DeadSet.new.size == 1 && Sidekiq::ProcessSet.new.size == 1
  Process.kill('TERM', worker)
  Process.wait(worker)

  stats = Sidekiq::Stats.new
  puts JSON.generate(
    waiting: waiting,
    squares: squares.call.sum(&:to_i),
    dead: Sidekiq::DeadSet.new.map { |job| job['error_message'] },
    left: stats.enqueued + stats.scheduled_size + stats.processes_size
  )
end

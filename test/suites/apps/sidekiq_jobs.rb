# Sidekiq: jobs that fail at first. This process sends them, and a worker in another process runs them.
require 'json'
require 'sidekiq'
require 'tmpdir'

# Its own version of the client warns about its calls.
Redis.silence_deprecations = true
log = ENV['JOBS_LOG'] ||= File.join(Dir.mktmpdir, 'jobs')
redis = { host: ENV['HOST'], port: ENV['PORT'].to_i, password: ENV['PASSWORD'] }
Sidekiq.configure_client { |config| config.redis = redis }
Sidekiq.configure_server { |config| config.redis = redis }

class Job
  include Sidekiq::Worker
  sidekiq_options retry: 5
  sidekiq_retry_in { 1 }

  def perform(number)
    marker = "#{ENV['JOBS_LOG']}.#{number}"
    if number % 7 == 0 && !File.exist?(marker)
      File.write(marker, '')
      raise 'try again'
    end
    File.write(ENV['JOBS_LOG'], "#{number}\n", mode: 'a')
  end
end

if $PROGRAM_NAME == __FILE__
  worker = spawn('sidekiq', '-r', __FILE__, '-c', '4', in: File::NULL, out: File::NULL)
  stopped = false
  Thread.new { $stdin.read; stopped = true }
  sent = []
  number = 0
  until stopped && number >= 1000
    number += 1
    begin
      Job.perform_async(number)
      sent << number
    rescue StandardError => error
      # Whether the job was stored is unknown, so it isn't counted.
      warn "not sent: #{error.message}"
    end
    sleep 0.02
  end
  runs = {}
  120.times do
    runs = File.readlines(log).map(&:to_i).tally
    break if (sent - runs.keys).empty?
    sleep 1
  end
  Process.kill('TERM', worker)
  Process.wait(worker)
  puts JSON.generate([{ unit: 'jobs', sent: sent.size, lost: (sent - runs.keys).size, repeated: runs.values.count { |times| times > 1 } }])
end

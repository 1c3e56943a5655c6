import java.io.Serializable;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.api.ExecutorOptions;
import org.redisson.api.RExecutorService;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.api.WorkerOptions;
import org.redisson.config.Config;

/** Redisson: an executor with four workers, and a lock that each job takes. */
public final class RedissonJobs {
  private static final Map<String, Integer> RUNS = new ConcurrentHashMap<>();
  private static RedissonClient client;

  static void run(String id) {
    RLock lock = client.getLock("lock:" + id.hashCode() % 10);
    RUNS.merge(id, 1, Integer::sum);
    try {
      lock.lock();
      lock.unlock();
    } catch (RuntimeException error) {
      System.err.println("failed to use the lock: " + error.getMessage());
    }
  }

  record Job(String id) implements Runnable, Serializable {
    @Override
    public void run() {
      RedissonJobs.run(id);
    }
  }

  public static void main(String[] arguments) throws Exception {
    Config config = new Config();
    String address = "redis://" + System.getenv("HOST") + ":" + System.getenv("PORT");
    config.useSingleServer().setAddress(address).setPassword(System.getenv("PASSWORD")).setConnectionMinimumIdleSize(4).setConnectionPoolSize(16);
    client = Redisson.create(config);
    // Redisson repeats a job that was taken but never started. By default it waits five minutes, longer than this program.
    RExecutorService executor = client.getExecutorService("jobs", ExecutorOptions.defaults().taskRetryInterval(20, TimeUnit.SECONDS));
    executor.registerWorkers(WorkerOptions.defaults().workers(4));
    Thread input = new Thread(() -> {
      try {
        System.in.readAllBytes();
      } catch (java.io.IOException error) {
        throw new java.io.UncheckedIOException(error);
      }
    });
    input.start();
    // A job that failed to be sent may still run, so comparing two numbers could hide a lost one.
    Set<String> sent = new HashSet<>();
    for (int number = 1; input.isAlive() || number <= 1000; number += 1) {
      String id = "job-" + number;
      try {
        executor.submit(id, new Job(id));
        sent.add(id);
      } catch (RuntimeException error) {
        System.err.println("not sent: " + error.getMessage());
      }
      Thread.sleep(20);
    }
    for (int second = 0; second < 120 && !RUNS.keySet().containsAll(sent); second += 1) Thread.sleep(1000);
    long lost = sent.stream().filter(id -> !RUNS.containsKey(id)).count();
    long repeated = RUNS.values().stream().filter(times -> times > 1).count();
    System.out.printf("[{\"unit\":\"jobs\",\"sent\":%d,\"lost\":%d,\"repeated\":%d}]%n", sent.size(), lost, repeated);
    System.exit(0);
  }
}

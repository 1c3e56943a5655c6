import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** The commands that each Java client runs. See measure.ts. */
final class Loop {
  interface Commands {
    void set(String key, String value);

    String get(String key);

    long incr(String key);

    /** This and the following commands are only called with TAGS. */
    default Object mset(String first, String second, String value) { throw new UnsupportedOperationException(); }

    default List<String> mget(String first, String second) { throw new UnsupportedOperationException(); }

    /** Increments both keys, like `transaction` and `script`. */
    default Object pipeline(String first, String second) throws Exception { throw new UnsupportedOperationException(); }

    /** Not called in cluster mode, where the libraries have no transactions. */
    default Object transaction(String first, String second) { throw new UnsupportedOperationException(); }

    default Object script(String first, String second) { throw new UnsupportedOperationException(); }
  }

  record Mode(String name, int port) {
    boolean has(String word) { return name.contains(word); }
  }

  static final String SCRIPT = "redis.call('INCR', KEYS[1]) return redis.call('INCR', KEYS[2])";
  static final String HOST = System.getenv("HOST"), PASSWORD = System.getenv("PASSWORD");
  static final int TAGS = Integer.parseInt(System.getenv().getOrDefault("TAGS", "0"));
  private static final String[] MODES = System.getenv("MODES").split(" ");
  private static volatile boolean isStopped;
  private final Map<String, Integer> errors = new TreeMap<>();
  private final Mode mode;
  private final String name;
  private int commands, increments, failedIncrements;
  private long longestMs;

  private Loop(Mode mode) {
    this.mode = mode;
    name = System.getenv("NAME") + ":" + mode.name();
  }

  static void runAll(Function<Mode, Commands> connect) throws Exception {
    List<Thread> threads = new ArrayList<>();
    for (String word : MODES) {
      Mode mode = new Mode(word.split(":")[0], Integer.parseInt(word.split(":")[1]));
      threads.add(new Thread(() -> new Loop(mode).run(connect.apply(mode)), mode.name()));
    }
    threads.forEach(Thread::start);
    System.in.readAllBytes();
    isStopped = true;
    for (Thread thread : threads) thread.join();
    System.exit(0);
  }

  private void run(Commands client) {
    int written = 0, stale = 0;
    String seen = null;
    for (int number = 1; !isStopped; number++) {
      String text = String.valueOf(number), prefix = prefixOf(number);
      String value = prefix + ":value", count = prefix + ":count";
      boolean isWritten = attempt(() -> { client.set(value, text); return true; }) != null;
      if (isWritten) written = number;
      String found = mode.has("cache") ? null : attempt(() -> client.get(value));
      if (found != null && (isWritten || TAGS == 0) && Integer.parseInt(found) < written) stale++;
      increment(1, () -> client.incr(count));
      if (TAGS > 0) {
        String left = prefix + ":left", right = prefix + ":right", other = prefix + ":other:count", next = prefixOf(number + 1) + ":count";
        boolean isSet = attempt(() -> client.mset(left, right, text)) != null;
        List<String> both = attempt(() -> client.mget(left, right));
        if (isSet && both != null && !both.equals(List.of(text, text))) stale++;
        increment(2, () -> client.pipeline(count, next));
        if (!mode.has("cluster")) increment(2, () -> client.transaction(count, other));
        increment(2, () -> client.script(count, other));
      } else {
        String signal = attempt(() -> client.get(name + ":signal"));
        boolean isNew = signal != null && !signal.equals(seen);
        if (isNew && attempt(() -> { client.set(name + ":seen", signal); return true; }) != null) seen = signal;
      }
      LockSupport.parkNanos(5_000_000L * MODES.length);
    }
    StringBuilder kinds = new StringBuilder();
    errors.forEach((kind, times) -> kinds.append(kinds.isEmpty() ? "" : ",").append('"').append(kind).append("\":").append(times));
    System.out.printf(
        "{\"mode\":\"%s\",\"commands\":%d,\"written\":%d,\"increments\":%d,\"failedIncrements\":%d,\"stale\":%d,\"longestMs\":%d,\"errors\":{%s}}%n",
        mode.name(), commands, written, increments, failedIncrements, stale, longestMs, kinds);
  }

  private String prefixOf(int number) {
    return TAGS == 0 ? name : "{" + name + ":" + number % TAGS + "}";
  }

  private void increment(int times, Callable<Object> command) {
    if (attempt(command) != null) increments += times;
    else failedIncrements += times;
  }

  private <T> T attempt(Callable<T> command) {
    long began = System.nanoTime();
    commands++;
    try {
      return command.call();
    } catch (Exception error) {
      String message = String.valueOf(error.getMessage()).replaceAll("[\"\\\\\\n]", " ");
      String kind = error.getClass().getSimpleName() + ": " + message.substring(0, Math.min(40, message.length()));
      errors.merge(kind, 1, Integer::sum);
      return null;
    } finally {
      longestMs = Math.max(longestMs, (System.nanoTime() - began) / 1_000_000);
    }
  }
}

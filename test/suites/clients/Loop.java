import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/** The commands that each Java client runs. See test/suites/clients/run.ts. */
final class Loop {
  interface Commands {
    void set(String key, String value);

    String get(String key);

    long incr(String key);

    Object mset(String first, String second, String value);

    List<String> mget(String first, String second);

    /** Increments both keys, like `transaction` and `script`. */
    Object pipeline(String first, String second) throws Exception;

    /** Not called in cluster mode, where neither library has transactions. */
    Object transaction(String first, String second);

    Object script(String first, String second);
  }

  static final String SCRIPT = "redis.call('INCR', KEYS[1]) return redis.call('INCR', KEYS[2])";
  static final boolean IS_CLUSTER = "cluster".equals(System.getenv("MODE"));
  static final int TAGS = Integer.parseInt(System.getenv().getOrDefault("TAGS", "0"));
  private static final Map<String, Integer> errors = new TreeMap<>();
  private static int commands, increments, failedIncrements;
  private static long longestMs;

  static void run(Commands client) throws Exception {
    int written = 0, stale = 0;
    Thread input = new Thread(() -> { try { System.in.readAllBytes(); } catch (java.io.IOException ended) { } });
    input.setDaemon(true);
    input.start();
    for (int number = 1; input.isAlive(); number++) {
      String text = String.valueOf(number), prefix = prefixOf(number);
      String value = prefix + ":value", count = prefix + ":count";
      boolean isWritten = attempt(() -> { client.set(value, text); return true; }) != null;
      if (isWritten) written = number;
      String found = attempt(() -> client.get(value));
      if (found != null && (isWritten || TAGS == 0) && Integer.parseInt(found) < written) stale++;
      increment(1, () -> client.incr(count));
      if (TAGS > 0) {
        String left = prefix + ":left", right = prefix + ":right", other = prefix + ":other:count", next = prefixOf(number + 1) + ":count";
        boolean isSet = attempt(() -> client.mset(left, right, text)) != null;
        List<String> both = attempt(() -> client.mget(left, right));
        if (isSet && both != null && !both.equals(List.of(text, text))) stale++;
        increment(2, () -> client.pipeline(count, next));
        if (!IS_CLUSTER) increment(2, () -> client.transaction(count, other));
        increment(2, () -> client.script(count, other));
      }
      Thread.sleep(5);
    }
    StringBuilder kinds = new StringBuilder();
    errors.forEach((kind, times) -> kinds.append(kinds.isEmpty() ? "" : ",").append('"').append(kind).append("\":").append(times));
    System.out.printf(
        "{\"commands\":%d,\"written\":%d,\"increments\":%d,\"failedIncrements\":%d,\"stale\":%d,\"longestMs\":%d,\"errors\":{%s}}%n",
        commands, written, increments, failedIncrements, stale, longestMs, kinds);
    System.exit(0);
  }

  private static String prefixOf(int number) {
    return TAGS == 0 ? System.getenv("NAME") : "{" + System.getenv("NAME") + ":" + number % TAGS + "}";
  }

  private static void increment(int times, Callable<Object> command) {
    if (attempt(command) != null) increments += times;
    else failedIncrements += times;
  }

  private static <T> T attempt(Callable<T> command) {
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

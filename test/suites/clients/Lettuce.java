import io.lettuce.core.KeyValue;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import io.lettuce.core.cluster.api.sync.RedisClusterCommands;
import java.util.List;
import java.util.Map;

/** Lettuce with its default settings. With the argument `refresh`, a cluster client follows changes of the topology. */
public final class Lettuce {
  public static void main(String[] arguments) throws Exception {
    RedisURI address = RedisURI.builder().withHost(System.getenv("HOST")).withPort(Integer.parseInt(System.getenv("PORT")))
        .withPassword(System.getenv("PASSWORD").toCharArray()).build();
    if (Loop.IS_CLUSTER) {
      RedisClusterClient client = RedisClusterClient.create(address);
      if (List.of(arguments).contains("refresh")) {
        client.setOptions(ClusterClientOptions.builder().validateClusterNodeMembership(false)
            .topologyRefreshOptions(ClusterTopologyRefreshOptions.builder().enableAllAdaptiveRefreshTriggers().build()).build());
      }
      StatefulRedisClusterConnection<String, String> connection = client.connect();
      run(connection.sync(), connection.async());
    } else {
      StatefulRedisConnection<String, String> connection = RedisClient.create(address).connect();
      run(connection.sync(), connection.async());
    }
  }

  private static void run(RedisClusterCommands<String, String> client, RedisClusterAsyncCommands<String, String> async) throws Exception {
    String sha = Loop.TAGS > 0 ? client.scriptLoad(Loop.SCRIPT) : null;
    Loop.run(new Loop.Commands() {
      public void set(String key, String value) { client.set(key, value); }

      public String get(String key) { return client.get(key); }

      public long incr(String key) { return client.incr(key); }

      public Object mset(String first, String second, String value) { return client.mset(Map.of(first, value, second, value)); }

      public List<String> mget(String first, String second) { return client.mget(first, second).stream().map(KeyValue::getValue).toList(); }

      public Object pipeline(String first, String second) throws Exception {
        RedisFuture<Long> left = async.incr(first), right = async.incr(second);
        return left.get() + right.get();
      }

      public Object transaction(String first, String second) {
        RedisCommands<String, String> plain = (RedisCommands<String, String>) client;
        plain.multi();
        plain.incr(first);
        plain.incr(second);
        return plain.exec().<Long>get(1);
      }

      public Object script(String first, String second) { return client.evalsha(sha, ScriptOutputType.INTEGER, first, second); }
    });
  }
}

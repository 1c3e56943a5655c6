import io.lettuce.core.KeyValue;
import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.TrackingArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.push.PushListener;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import io.lettuce.core.cluster.api.sync.RedisClusterCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import io.lettuce.core.masterreplica.StatefulRedisMasterReplicaConnection;
import io.lettuce.core.resource.ClientResources;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;

/** Lettuce with its default settings. With the argument `refresh`, a cluster client follows changes of the topology. */
public final class Lettuce {
  public static void main(String[] arguments) throws Exception {
    ClientResources resources = ClientResources.create();
    Loop.runAll(mode -> connect(mode, resources, List.of(arguments).contains("refresh")));
  }

  private static Loop.Commands connect(Loop.Mode mode, ClientResources resources, boolean refreshes) {
    RedisURI address = (mode.has("sentinel") ? RedisURI.Builder.sentinel(Loop.HOST, mode.port(), "mymaster") : RedisURI.Builder.redis(Loop.HOST, mode.port()))
        .withPassword(Loop.PASSWORD.toCharArray()).build();
    if (mode.has("cluster")) {
      RedisClusterClient client = RedisClusterClient.create(resources, address);
      if (refreshes) {
        client.setOptions(ClusterClientOptions.builder().validateClusterNodeMembership(false)
            .topologyRefreshOptions(ClusterTopologyRefreshOptions.builder().enableAllAdaptiveRefreshTriggers().build()).build());
      }
      StatefulRedisClusterConnection<String, String> connection = client.connect();
      if (mode.has("replicas")) connection.setReadFrom(ReadFrom.REPLICA);
      return commandsOf(connection.sync(), connection.async(), connection.sync()::get);
    }
    RedisClient client = RedisClient.create(resources, address);
    if (mode.has("replicas")) {
      StatefulRedisMasterReplicaConnection<String, String> connection = MasterReplica.connect(client, StringCodec.UTF8, address);
      connection.setReadFrom(ReadFrom.REPLICA);
      return commandsOf(connection.sync(), connection.async(), connection.sync()::get);
    }
    StatefulRedisConnection<String, String> connection = client.connect();
    return commandsOf(connection.sync(), connection.async(), mode.has("cache") ? cachedReads(connection) : connection.sync()::get);
  }

  /** A read marks its key first, so that it keeps no value whose invalidation arrives before the read returns. */
  private static UnaryOperator<String> cachedReads(StatefulRedisConnection<String, String> connection) {
    Map<String, Object> cache = new ConcurrentHashMap<>();
    AtomicBoolean isUntracked = new AtomicBoolean(true);
    connection.addListener(new RedisConnectionStateListener() {
      public void onRedisDisconnected(RedisChannelHandler<?, ?> handler) { isUntracked.set(true); }
    });
    connection.addListener((PushListener) message -> {
      if (!message.getType().equals("invalidate")) return;
      if (message.getContent(StringCodec.UTF8::decodeKey).get(1) instanceof List<?> keys) keys.forEach(cache::remove);
      else cache.clear();
    });
    return key -> {
      if (isUntracked.getAndSet(false)) {
        cache.clear();
        connection.async().clientTracking(TrackingArgs.Builder.enabled());
      }
      if (cache.get(key) instanceof String cached) return cached;
      Object mark = new Object();
      cache.put(key, mark);
      String value = connection.sync().get(key);
      if (value != null) cache.replace(key, mark, value);
      return value;
    };
  }

  private static Loop.Commands commandsOf(
      RedisClusterCommands<String, String> client, RedisClusterAsyncCommands<String, String> async, UnaryOperator<String> read) {
    String sha = Loop.TAGS > 0 ? client.scriptLoad(Loop.SCRIPT) : null;
    return new Loop.Commands() {
      public void set(String key, String value) { client.set(key, value); }

      public String get(String key) { return read.apply(key); }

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
    };
  }
}

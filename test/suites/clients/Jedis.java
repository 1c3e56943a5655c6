import java.util.List;
import java.util.Set;
import redis.clients.jedis.AbstractPipeline;
import redis.clients.jedis.AbstractTransaction;
import redis.clients.jedis.ClusterCommandObjects;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.Response;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.csc.CacheConfig;

/** Jedis with its default settings. */
public final class Jedis {
  public static void main(String[] arguments) throws Exception {
    Loop.runAll(mode -> commandsOf(mode, connect(mode)));
  }

  private static UnifiedJedis connect(Loop.Mode mode) {
    HostAndPort address = new HostAndPort(Loop.HOST, mode.port());
    DefaultJedisClientConfig.Builder builder = DefaultJedisClientConfig.builder().password(Loop.PASSWORD);
    if (mode.has("replicas")) builder.readOnlyForRedisClusterReplicas();
    CacheConfig cache = mode.has("cache") ? CacheConfig.builder().build() : null;
    JedisClientConfig config = (cache == null ? builder : builder.resp3()).build(), open = DefaultJedisClientConfig.builder().build();
    Set<HostAndPort> seeds = Set.of(address);
    if (mode.has("cluster")) return RedisClusterClient.builder().nodes(seeds).clientConfig(config).cacheConfig(cache).build();
    if (!mode.has("sentinel")) return RedisClient.builder().hostAndPort(address).clientConfig(config).cacheConfig(cache).build();
    return RedisSentinelClient.builder().masterName("mymaster").sentinels(seeds).sentinelClientConfig(open).clientConfig(config).cacheConfig(cache).build();
  }

  private static Loop.Commands commandsOf(Loop.Mode mode, UnifiedJedis client) {
    String sha = Loop.TAGS > 0 ? client.scriptLoad(Loop.SCRIPT) : null;
    return new Loop.Commands() {
      public void set(String key, String value) { client.set(key, value); }

      public String get(String key) {
        return mode.has("replicas") ? ((RedisClusterClient) client).executeCommandToReplica(new ClusterCommandObjects(RedisProtocol.RESP3).get(key)) : client.get(key);
      }

      public long incr(String key) { return client.incr(key); }

      public Object mset(String first, String second, String value) { return client.mset(first, value, second, value); }

      public List<String> mget(String first, String second) { return client.mget(first, second); }

      public Object pipeline(String first, String second) {
        try (AbstractPipeline pipeline = client.pipelined()) {
          Response<Long> left = pipeline.incr(first), right = pipeline.incr(second);
          pipeline.sync();
          return left.get() + right.get();
        }
      }

      public Object transaction(String first, String second) {
        try (AbstractTransaction transaction = client.multi()) {
          Response<Long> left = transaction.incr(first), right = transaction.incr(second);
          transaction.exec();
          return left.get() + right.get();
        }
      }

      public Object script(String first, String second) { return client.evalsha(sha, 2, first, second); }
    };
  }
}

import java.util.List;
import java.util.Set;
import redis.clients.jedis.AbstractPipeline;
import redis.clients.jedis.AbstractTransaction;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.JedisCluster;
import redis.clients.jedis.JedisPooled;
import redis.clients.jedis.Response;
import redis.clients.jedis.UnifiedJedis;

/** Jedis with its default settings. */
public final class Jedis {
  public static void main(String[] arguments) throws Exception {
    HostAndPort address = new HostAndPort(System.getenv("HOST"), Integer.parseInt(System.getenv("PORT")));
    JedisClientConfig config = DefaultJedisClientConfig.builder().password(System.getenv("PASSWORD")).build();
    UnifiedJedis client = Loop.IS_CLUSTER ? new JedisCluster(Set.of(address), config) : new JedisPooled(address, config);
    String sha = Loop.TAGS > 0 ? client.scriptLoad(Loop.SCRIPT) : null;
    Loop.run(new Loop.Commands() {
      public void set(String key, String value) { client.set(key, value); }

      public String get(String key) { return client.get(key); }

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
    });
  }
}

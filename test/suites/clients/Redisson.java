import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;
import org.redisson.config.ReadMode;

/** Redisson with its default settings, except that it reads from replicas only in the modes for that. */
public final class Redisson {
  public static void main(String[] arguments) throws Exception {
    Loop.runAll(Redisson::connect);
  }

  private static Loop.Commands connect(Loop.Mode mode) {
    Config config = new Config().setCodec(StringCodec.INSTANCE);
    String address = "redis://" + Loop.HOST + ":" + mode.port();
    ReadMode reads = mode.has("replicas") ? ReadMode.SLAVE : ReadMode.MASTER;
    if (mode.has("cluster")) config.useClusterServers().addNodeAddress(address).setReadMode(reads).setPassword(Loop.PASSWORD);
    else if (!mode.has("sentinel")) config.useSingleServer().setAddress(address).setPassword(Loop.PASSWORD);
    else config.useSentinelServers().setMasterName("mymaster").addSentinelAddress(address).setReadMode(reads).setPassword(Loop.PASSWORD);
    RedissonClient client = org.redisson.Redisson.create(config);
    return new Loop.Commands() {
      public void set(String key, String value) { client.getBucket(key).set(value); }

      public String get(String key) { return client.<String>getBucket(key).get(); }

      public long incr(String key) { return client.getAtomicLong(key).incrementAndGet(); }
    };
  }
}

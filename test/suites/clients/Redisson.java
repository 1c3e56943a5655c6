import java.time.Duration;
import org.redisson.api.RClientSideCaching;
import org.redisson.api.RedissonClient;
import org.redisson.api.options.ClientSideCachingOptions;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;
import org.redisson.config.Protocol;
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
    if (mode.has("cache")) config.setProtocol(Protocol.RESP3);
    RedissonClient client = org.redisson.Redisson.create(config);
    // Redisson neither empties its cache nor tracks again after it has changed or lost a connection, so entries have to expire.
    ClientSideCachingOptions expiring = ClientSideCachingOptions.defaults().timeToLive(Duration.ofSeconds(3));
    RClientSideCaching cache = mode.has("cache") ? client.getClientSideCaching(expiring) : null;
    return new Loop.Commands() {
      public void set(String key, String value) { client.getBucket(key).set(value); }

      public String get(String key) { return (cache == null ? client.<String>getBucket(key) : cache.<String>getBucket(key)).get(); }

      public long incr(String key) { return client.getAtomicLong(key).incrementAndGet(); }
    };
  }
}

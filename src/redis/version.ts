/** The Redis version whose protocol, commands and messages we follow. Clients enable features based on it, as redis-py does its cache. */
export const COMPATIBLE_REDIS_VERSION = '7.4.0';

/** The commands of Redis 7.4 need feature level 2, so a cluster that hasn't reached it reports what release 0.2.0 did. */
export function redisVersionAt(featureLevel: number | undefined): string {
  return featureLevel === 1 ? '7.2.6' : COMPATIBLE_REDIS_VERSION;
}

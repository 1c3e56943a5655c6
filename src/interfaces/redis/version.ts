/** The Redis version whose protocol, commands and messages we follow. Clients enable features based on it, as redis-py does its cache. */
export const COMPATIBLE_REDIS_VERSION = '7.4.0';

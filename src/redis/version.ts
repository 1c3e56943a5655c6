/** The Redis version whose protocol, commands and messages we follow. Clients enable features based on it. */
export const COMPATIBLE_REDIS_VERSION = '7.2.6';

/** Today's Valkey and Redis, and etcd, as judges of our replies and files. They come from conda-forge, so only long tests may use them. */
import { execFileSync } from 'node:child_process';
import { startRedisServer } from './redis-server.ts';
import type { RedisServer } from './redis-server.ts';

type Package = 'valkey' | 'redis' | 'kvrocks' | 'etcd';

/** The path of a program such as `valkey-cli`. Installs its package if needed. */
export function programOf(name: Package, program: string): string {
  return `${execFileSync('test/support/conda-programs.sh', [name], { encoding: 'utf8' }).trim()}/${program}`;
}

/** Valkey 9.1. See `startRedisServer`. */
export function startValkey(options: readonly string[] = [], port?: number): Promise<RedisServer> {
  return startRedisServer(options, port, programOf('valkey', 'valkey-server'));
}

/** Redis 8.8, without modules. */
export function startRedis8(options: readonly string[] = [], port?: number): Promise<RedisServer> {
  return startRedisServer(options, port, programOf('redis', 'redis-server'));
}

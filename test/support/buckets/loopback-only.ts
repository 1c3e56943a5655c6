/** The clouds' libraries have addresses built in. This makes sure that no test reaches one. */
import { Socket } from 'node:net';

/** For NODE_OPTIONS of a process, which then exits with code 99 at its first attempt. */
export const LOOPBACK_ONLY = `--import=${new URL('loopback-only-process.ts', import.meta.url).href}`;

/** Refuses each connection to another host, before its name is looked up. Returns a function that ends this. */
export function allowOnlyLoopback(refused: (host: string) => void): () => void {
  const connect = Reflect.get(Socket.prototype, 'connect') as (this: Socket, ...words: unknown[]) => Socket;
  const guarded = function (this: Socket, ...words: unknown[]): Socket {
    const [first, second] = words.flat();
    const host = typeof first === 'object' ? (first as { host?: string }).host : typeof second === 'string' ? second : undefined;
    if (host === undefined || /^(localhost|127\.[.\d]+|::1)$/.test(host)) return connect.apply(this, words);
    refused(host);
    throw new Error(`the tests may not connect to ${host}`);
  };
  Reflect.set(Socket.prototype, 'connect', guarded);
  return () => void Reflect.set(Socket.prototype, 'connect', connect);
}

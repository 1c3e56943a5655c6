/** A client that compares replies without parsing them, so that it leaves the CPU to the server. */
import { connect } from 'node:net';
import type { Exchange } from './keys.ts';

export const EXCHANGES_AT_ONCE = 4;
const SILENCE_MS_MAX = 300_000;

/** Resolves to false if the connection breaks or stays silent. @throws if a reply differs */
export function pipeline(port: number, exchanges: Iterator<Exchange, unknown>, onAnswered?: () => void): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const socket = connect(port, '127.0.0.1').setEncoding('latin1');
    const awaited: string[] = [];
    let received = '';
    const sendMore = (): void => {
      for (let next; awaited.length < EXCHANGES_AT_ONCE && !(next = exchanges.next()).done;) {
        awaited.push(next.value.expected);
        socket.write(next.value.sent, 'latin1');
      }
      if (awaited.length === 0) socket.destroy();
    };
    socket.setTimeout(SILENCE_MS_MAX, () => socket.destroy());
    socket.on('error', () => undefined).on('close', () => resolve(awaited.length === 0));
    socket.on('data', (text: string) => {
      received += text;
      for (; awaited[0] !== undefined && received.startsWith(awaited[0]); awaited.shift()) {
        received = received.slice(awaited[0].length);
        onAnswered?.();
      }
      const [expected = ''] = awaited;
      if (expected.startsWith(received)) sendMore();
      else {
        reject(new Error(differenceOf(expected, received)));
        socket.destroy();
      }
    });
    sendMore();
  });
}

function differenceOf(expected: string, received: string): string {
  let at = 0;
  while (expected[at] === received[at]) at += 1;
  const around = (text: string): string => JSON.stringify(text.slice(Math.max(0, at - 40), at + 200));
  return `expected ${around(expected)}, but got ${around(received)}`;
}

import type { Socket } from 'node:net';
import { expect, test } from '@jest/globals';
import { admit } from '../../../../../src/interfaces/redis/sessions/certificates.ts';

test.each([
  ['127.0.0.1', true],
  ['::ffff:127.0.0.1', true],
  ['::1', true],
  // The proxy of a service mesh passes on all clients this way.
  ['::ffff:10.127.0.1', false],
  ['fd00::1', false],
])('from %s to the same address, a client without a certificate is admitted: %s', (address, isAdmitted) => {
  const socket = { localAddress: address, remoteAddress: address } as Socket;
  expect(admit(socket, 'RequiredExceptLocal').ok).toBe(isAdmitted);
});

/** The HTTP server of an archiver or a link: probes, and the operator's call (src/api/archiver-calls.ts). */
import { once } from 'node:events';
import type { Server } from 'node:http';
import express from 'express';
import {
  ARCHIVER_PATH,
  archiverRequest,
  isSigned,
  SHARD_BEHIND_CODE,
  SIGNATURE_HEADER,
  signatureOf,
} from '../../api/archiver-calls.ts';
import type { Address } from '../../base/address-book.ts';
import { createHttpServer } from '../../system/http-server.ts';
import type { Archiver } from './archiver.ts';

const REQUEST_MS = 10_000;

export interface OperatorCall {
  readonly path: string;
  isReady(): boolean;
  answer(request: unknown): object;
}

export async function serveReports(task: Pick<Archiver, 'report'>, token: () => string, address: Address): Promise<Server> {
  const isReady = (): boolean => {
    const { problem, problemCode, recoverable } = task.report();
    return (problem === null || problemCode === SHARD_BEHIND_CODE) && recoverable !== undefined;
  };
  const answer = (request: unknown): object => task.report(archiverRequest.parse(request));
  return serveOperator({ path: ARCHIVER_PATH, isReady, answer }, token, address);
}

export async function serveOperator(call: OperatorCall, token: () => string, { host, port }: Address): Promise<Server> {
  const app = express().disable('x-powered-by').set('env', 'production');
  app.get('/healthz', (_request, response) => void response.type('text/plain').send('ok\n'));
  app.get('/readyz', (_request, response) => void response.sendStatus(call.isReady() ? 200 : 503));
  app.post(call.path, express.text({ type: () => true }), (request, response) => {
    const [body, key] = [String(request.body), token()];
    if (!isSigned(request.get(SIGNATURE_HEADER), key, body)) {
      response.sendStatus(401);
      return;
    }
    const answer = JSON.stringify(call.answer(JSON.parse(body)));
    response
      .set(SIGNATURE_HEADER, signatureOf(key, body, answer))
      .type('json')
      .send(answer);
  });
  const server = createHttpServer({ headersTimeout: REQUEST_MS, requestTimeout: REQUEST_MS }, app);
  await once(server.listen(port, host), 'listening');
  return server;
}

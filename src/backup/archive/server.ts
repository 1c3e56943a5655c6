/** The HTTP server of an archiver: probes, and the operator's call (src/api/archiver-calls.ts). */
import { once } from 'node:events';
import type { Server } from 'node:http';
import express from 'express';
import { ARCHIVER_PATH, archiverRequest, isSigned, SIGNATURE_HEADER, signatureOf } from '../../api/archiver-calls.ts';
import type { Address } from '../../base/address-book.ts';
import { createHttpServer } from '../../system/http-server.ts';
import type { Archiver } from './archiver.ts';

const REQUEST_MS = 10_000;

export async function serveReports(
  task: Pick<Archiver, 'report'>,
  token: () => string,
  { host, port }: Address,
): Promise<Server> {
  const app = express().disable('x-powered-by').set('env', 'production');
  app.get('/healthz', (_request, response) => void response.type('text/plain').send('ok\n'));
  app.get('/readyz', (_request, response) => {
    const { problem, recoverable } = task.report(null);
    response.sendStatus(problem === null && recoverable ? 200 : 503);
  });
  app.post(ARCHIVER_PATH, express.text({ type: () => true }), (request, response) => {
    const [body, key] = [String(request.body), token()];
    if (!isSigned(request.get(SIGNATURE_HEADER), key, body)) {
      response.sendStatus(401);
      return;
    }
    const answer = JSON.stringify(task.report(archiverRequest.parse(JSON.parse(body)).wanted));
    response
      .set(SIGNATURE_HEADER, signatureOf(key, body, answer))
      .type('json')
      .send(answer);
  });
  const server = createHttpServer({ headersTimeout: REQUEST_MS, requestTimeout: REQUEST_MS }, app);
  await once(server.listen(port, host), 'listening');
  return server;
}

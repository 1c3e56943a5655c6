/**
 * The operator's HTTP server: `/healthz` fails if the process must be restarted, `/readyz` succeeds once all caches are complete,
 * and `/metrics` is for Prometheus. A standby without the lease is also healthy and ready.
 */
import type { Server } from 'node:http';
import express from 'express';
import type { NextFunction, Request, Response } from 'express';
import type { Registry } from 'prom-client';
import { createHttpServer } from '../system/http-server.ts';

export interface HealthCheck {
  readonly ok: boolean;
  /** A single sentence. */
  readonly reason: string;
}

export interface OperatorServerOptions {
  readonly registry: Registry;
  readonly health: () => HealthCheck;
  readonly readiness: () => HealthCheck;
}

/** Timeout for receiving the request headers. */
const headersMs = 5_000;

export function operatorServer({ registry, health, readiness }: OperatorServerOptions): Server {
  const app = express();
  app.disable('x-powered-by');
  const answer = (response: Response, verdict: HealthCheck): void => {
    response
      .status(verdict.ok ? 200 : 503)
      .type('text/plain')
      .send(`${verdict.reason}\n`);
  };
  app.get('/healthz', (_request, response) => answer(response, health()));
  app.get('/readyz', (_request, response) => answer(response, readiness()));
  app.get('/metrics', async (_request, response) => {
    response.set('content-type', registry.contentType).send(await registry.metrics());
  });
  app.use((_request, response) => {
    response.status(404).type('text/plain').send('not found; available paths: /healthz /readyz /metrics\n');
  });
  app.use((_error: unknown, _request: Request, response: Response, _next: NextFunction) => {
    response.status(500).type('text/plain').send('the request failed\n');
  });
  return createHttpServer({ headersTimeout: headersMs, requestTimeout: headersMs }, app);
}

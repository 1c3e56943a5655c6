/** The production code that runs in a simulated pod: what the store's simulator runs, and the node's HTTP interface without its sockets. */
export * from '../simulation/build.ts';
export { NodeHttpBackend } from '../../src/server/http-backend.ts';
export { NodeMetrics } from '../../src/server/metrics.ts';
export { inspectMember, recoverMember } from '../../src/backup/recovery/recover-own.ts';
export { buildApp } from '../../src/server/http-server.ts';
export { OpenConnections } from '../../src/system/connections/open-connections.ts';

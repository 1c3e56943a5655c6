/**
 * A thread for the address that the mounted clients use. The main thread can't serve it: while it starts a process, it waits until its open
 * files on the mounted volume are flushed, which needs this address.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { ServiceAddress } from '../../support/service-address.ts';

const service = await ServiceAddress.open(workerData as readonly number[]);
parentPort?.postMessage(service.port);

/** Serves the calls that a pod answers instead of the API: logs, proxied requests, forwarded ports and commands. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Address } from '../../../base/address-book.ts';
import type { Clock } from '../../../base/clock.ts';
import { ApiFailure, badRequest, notFound } from '../../model/failure.ts';
import { numberAt, stringAt } from '../../../base/json.ts';
import type { Pod, Service } from '../../model/kinds.ts';
import type { ResourcePath } from '../../model/request.ts';
import type { Store } from '../../model/store.ts';
import { attachTo } from './exec.ts';
import { serveLogs } from './logs.ts';
import { containerOf } from './pod-access.ts';
import type { PodAccess } from './pod-access.ts';
import { forwardPorts } from './port-forward.ts';
import { forwardRequest } from './proxy.ts';
import type { Upgrade } from './web-socket.ts';

export interface PodCallsOptions {
  readonly store: Store;
  readonly clock: Clock;
  readonly podAccess: PodAccess;
}

const PODS = '/pods';
const SERVICES = '/services';
const FORWARDED_PORTS_MAX = 64;

export class PodCalls {
  readonly #options: PodCallsOptions;

  constructor(options: PodCallsOptions) {
    this.#options = options;
  }

  /** Returns false if the API must handle the call itself. @throws ApiFailure */
  async serve(place: ResourcePath, url: URL, incoming: IncomingMessage, response: ServerResponse): Promise<boolean> {
    const { podAccess, clock } = this.#options;
    if (place.group !== '' || place.subresource === null) return false;
    if (place.plural === 'pods' && place.subresource === 'log') {
      serveLogs(podAccess, this.#pod(place, place.name ?? ''), Object.fromEntries(url.searchParams), clock.wallMs(), response);
      return true;
    }
    if (place.subresource !== 'proxy') return false;
    const [name = '', port = ''] = (place.name ?? '').replace(/^https?:/, '').split(':');
    const address = place.plural === 'pods' ? this.#podAddress(place, name, port) : this.#serviceAddress(place, name, port);
    const rest = /^(?:\/[^/]+){6}\/proxy(\/.*)?$/.exec(url.pathname)?.[1] ?? '/';
    await forwardRequest(
      podAccess,
      { ...address, isTls: place.name?.startsWith('https:') === true },
      `${rest}${url.search}`,
      incoming,
      response,
    );
    return true;
  }

  /** Handles a call that upgrades its connection. @throws ApiFailure */
  upgrade(place: ResourcePath, url: URL, upgrade: Upgrade): void {
    const pod = this.#pod(place, place.name ?? '');
    if (place.subresource === 'portforward') this.#forward(pod, url, upgrade);
    else if (place.subresource === 'exec') this.#exec(pod, url, upgrade);
    else throw badRequest(`${place.subresource ?? 'this'} is not supported over a web socket; use exec or portforward`);
  }

  #forward(pod: Pod, { searchParams }: URL, upgrade: Upgrade): void {
    const { podIP } = pod.status;
    if (podIP === undefined || pod.status.phase !== 'Running') {
      throw badRequest(`unable to forward port because pod is not running. Current status=${pod.status.phase}`);
    }
    const texts = searchParams.getAll('ports').flatMap((text) => text.split(','));
    if (texts.length > FORWARDED_PORTS_MAX) throw badRequest(`ports: at most ${FORWARDED_PORTS_MAX}`);
    const ports = texts.map(Number);
    if (ports.some((port) => !Number.isInteger(port) || port < 1 || port > 65_535))
      throw badRequest('ports: must be port numbers');
    const forwarding = { podAccess: this.#options.podAccess, address: podIP, ports };
    forwardPorts(forwarding, upgrade);
  }

  #exec(pod: Pod, { searchParams }: URL, upgrade: Upgrade): void {
    const container = containerOf(pod, searchParams.get('container') ?? '');
    const command = searchParams.getAll('command');
    if (command.length === 0) throw badRequest('you must specify at least one command for the container');
    const isTrue = (name: string): boolean => ['true', '1'].includes(searchParams.get(name) ?? '');
    const start = () => {
      const child = this.#options.podAccess.exec(pod, container.name, command);
      if (child === null) throw badRequest(`unable to upgrade connection: container not found ("${container.name}")`);
      return child;
    };
    attachTo(start, { stdin: isTrue('stdin'), tty: isTrue('tty') }, upgrade);
  }

  #pod({ namespace }: ResourcePath, name: string): Pod {
    const pod = this.#options.store.get(PODS, { namespace, name }) as Pod | null;
    if (pod === null) throw notFound({ group: '', plural: 'pods' }, name);
    return pod;
  }

  #podAddress(place: ResourcePath, name: string, port: string): Address {
    const pod = this.#pod(place, name);
    const { podIP } = pod.status;
    if (podIP === undefined) throw new ApiFailure(503, 'ServiceUnavailable', `pod ${name} has no address yet`);
    const ports = pod.spec.containers.flatMap((container) => container.ports ?? []);
    const found = port === '' ? ports[0]?.containerPort : ports.find((one) => one.name === port)?.containerPort;
    const number = found ?? Number(port);
    if (!Number.isInteger(number) || number < 1) throw badRequest(`pod ${name} has no port called ${port}`);
    return { host: podIP, port: number };
  }

  #serviceAddress({ namespace }: ResourcePath, name: string, port: string): Address {
    const service = this.#options.store.get(SERVICES, { namespace, name }) as Service | null;
    if (service === null) throw notFound({ group: '', plural: 'services' }, name);
    const ports = service.spec.ports ?? [];
    const found = port === '' ? ports[0] : ports.find((one) => one.name === port || String(numberAt(one, 'port')) === port);
    const host = stringAt(service, 'spec', 'clusterIP') ?? '';
    if (found === undefined || host === '' || host === 'None') {
      throw new ApiFailure(503, 'ServiceUnavailable', `no endpoints available for service "${name}"`);
    }
    return { host, port: found.port };
  }
}

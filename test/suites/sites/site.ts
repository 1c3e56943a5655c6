/** A kind cluster with the operator and the StorageCluster `orders`. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { present } from '../../../src/base/assert.ts';
import { KIND } from '../../e2e/support/kubernetes.ts';
import { OPERATOR_NAMESPACE } from '../../scenarios/kubernetes.ts';
import { TestCluster } from '../../scenarios/test-cluster.ts';
import type { RespAddress } from '../../support/resp-client.ts';
import type { Run } from '../../support/runner.ts';
import { S3Client } from '../../support/s3-client.ts';

const execute = promisify(execFile);

export interface Endpoints {
  readonly site: string;
  readonly redis: RespAddress & { readonly password: string };
  readonly s3: S3Client;
}

export class Site {
  readonly name: string;
  readonly orders: TestCluster;
  /** The address of its only node, which the pods of the other site can reach. */
  host = '';
  #env = process.env;

  constructor(name: string) {
    this.name = name;
    const kubectl = (...words: readonly string[]): Promise<string> => this.#run('kubectl', words);
    const apply = async (object: object): Promise<void> => {
      await this.#run('kubectl', ['apply', '-f', '-'], JSON.stringify(object));
    };
    this.orders = new TestCluster({ ...KIND, kubectl, apply, raw: (path) => kubectl('get', '--raw', path) }, 'default', 'orders');
  }

  get #kindName(): string {
    return `quorate-${this.name}`;
  }

  async start(run: Run): Promise<void> {
    if (!process.env['KEEP']) run.defer(() => execute('test/e2e/kind/down.sh', [this.#kindName]));
    const exports = (await run.prepare('env', ['FRESH=yes', 'test/e2e/kind/up.sh', this.#kindName, '0'])).at(-1) ?? '';
    const [, kubeconfig, bin] = present(/KUBECONFIG=(\S+) PATH=(\S+):/.exec(exports), 'up.sh prints its variables');
    this.#env = { ...process.env, KUBECONFIG: kubeconfig, PATH: `${bin}:${process.env['PATH']}` };
    await run.prepare('env', [
      `E2E_IMAGE_LOAD=kind load docker-image --name ${this.#kindName}`,
      'test/e2e/kind/images.sh',
      'first',
    ]);
    const chart = ['quorate', 'charts/quorate', '--namespace', OPERATOR_NAMESPACE, '--create-namespace'];
    await this.#run('helm', ['upgrade', '--install', ...chart, '--wait']);
    const path = '{.status.addresses[?(@.type=="InternalIP")].address}';
    this.host = await this.orders.kubectl('get', 'node', `${this.#kindName}-control-plane`, `--output=jsonpath=${path}`);
  }

  /** The pods of both sites have the same addresses, and the node image that we build translates none. */
  async openRouteTo({ host }: Site): Promise<void> {
    const rule = ['-t', 'nat', '-A', 'POSTROUTING', '-d', host, '-j', 'MASQUERADE'];
    await this.#run('docker', ['exec', `${this.#kindName}-control-plane`, 'iptables', ...rule]);
  }

  /** Cuts the power of its machine. */
  async lose(): Promise<void> {
    await this.#run('docker', ['kill', `${this.#kindName}-control-plane`]);
  }

  async endpoints(): Promise<Endpoints> {
    const { orders, host } = this;
    const { data } = await orders.object<{ data: Record<string, string> }>('secret', 'orders-binding');
    const { spec } = await orders.object<{ spec: { ports: { name: string; nodePort: number }[] } }>('service', 'orders');
    const portOf = (name: string): number =>
      present(
        spec.ports.find((port) => port.name === name),
        `a port for ${name}`,
      ).nodePort;
    const keys = {
      accessKeyId: atob(data['AWS_ACCESS_KEY_ID'] ?? ''),
      secretAccessKey: atob(data['AWS_SECRET_ACCESS_KEY'] ?? ''),
    };
    return {
      site: this.name,
      redis: { host, port: portOf('client'), password: await orders.password() },
      s3: new S3Client({ s3Port: portOf('s3') }, keys, host),
    };
  }

  async #run(program: string, words: readonly string[], input = ''): Promise<string> {
    const running = execute(program, words, { env: this.#env });
    running.child.stdin?.on('error', () => undefined).end(input);
    return (await running).stdout;
  }
}

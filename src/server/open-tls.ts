/** Opens the TLS folders of a member. */
import { succeed } from '../base/result.ts';
import type { Result } from '../base/result.ts';
import type { Log } from '../member/status/log.ts';
import type { NodeConfig } from '../member/settings/node-config.ts';
import { MACHINE_NAME } from '../api/tls.ts';
import { MemberTls } from '../system/tls/member-tls.ts';
import type { MemberTlsOptions } from '../system/tls/member-tls.ts';
import { systemClock } from '../system/clock.ts';

export type HttpTls = Pick<MemberTls, 'gates' | 'status'>;

/** Each is undefined if those ports only have plain text. Without `memberTlsFolder`, all are the same. */
export interface OpenTls {
  readonly clients: MemberTls | undefined;
  readonly members: MemberTls | undefined;
  readonly http: HttpTls | undefined;
  watch(): void;
  close(): void;
}

/** @param hostOf the configured host of a member */
export function openTls(config: NodeConfig, log: Log, hostOf: MemberTlsOptions['hostOf']): Result<OpenTls, string> {
  const open = (folder: string | undefined, options: Omit<MemberTlsOptions, 'folder' | 'clock' | 'onLoaded' | 'onProblem'>) =>
    folder === undefined ? succeed(undefined) : MemberTls.open({ ...options, ...reportsTo(log), folder, clock: systemClock });
  const requiresCertificates = (config.clientCertificates ?? 'Optional') !== 'Optional';
  const shared = open(config.tlsFolder, { clientCaFile: config.clientCaFile, requiresCertificates, hostOf });
  if (!shared.ok) return shared;
  const own = open(config.memberTlsFolder, { hostOf: (member) => member });
  if (!own.ok) return own;
  const both = [shared.value, own.value].filter((each) => each !== undefined);
  return succeed({
    clients: shared.value,
    members: own.value ?? shared.value,
    http: shared.value && own.value ? withBoth(shared.value, own.value, config.name) : both[0],
    watch: () => both.forEach((each) => each.watch()),
    close: () => both.forEach((each) => each.close()),
  });
}

/** Whoever asks the HTTP port for the member's name, or that of its machine, gets the certificate for members. */
function withBoth(clients: MemberTls, members: MemberTls, name: string): HttpTls {
  for (const each of [name, MACHINE_NAME]) clients.gates.http.addCertificate(each, members.contextOptions);
  return {
    gates: clients.gates,
    get status() {
      const [status, { modes, problem }] = [clients.status, members.status];
      return { ...status, modes: { ...status.modes, members: modes.members }, problem: status.problem ?? problem };
    },
  };
}

function reportsTo(log: Log): Pick<MemberTlsOptions, 'onLoaded' | 'onProblem'> {
  return {
    onLoaded: ({ revision, modes, expiresAtMs }) =>
      log.info(
        { event: 'tls-loaded', revision, ...modes, expiresAt: new Date(expiresAtMs).toISOString() },
        'loaded TLS settings',
      ),
    onProblem: (error) => log.error({ event: 'tls-failed', error }, 'TLS error'),
  };
}

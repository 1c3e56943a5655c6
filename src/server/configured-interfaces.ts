/** Which optional interfaces a configuration turns on, and whether the member can serve them. */
import { INTERFACE_NAMES } from '../api/interfaces.ts';
import type { InterfaceName } from '../api/interfaces.ts';
import { isAsynchronous } from '../base/protocol-name.ts';
import type { NodeConfig } from '../member/settings/node-config.ts';

export function configuredInterfaces(config: NodeConfig): readonly InterfaceName[] {
  return INTERFACE_NAMES.filter((name) => config[`${name}Port`] !== undefined);
}

/** Why this member can't serve its interfaces; null if it can. */
export function interfaceProblem(config: NodeConfig): string | null {
  if (config.clientCaFile && !config.tlsFolder) return 'clientCaFile requires tlsFolder';
  if (config.clientCertificates && !config.clientCaFile) return 'clientCertificates requires clientCaFile';
  const [name] = configuredInterfaces(config);
  if (name === undefined) return null;
  if (config.shard !== 0) return `${name}Port requires shard 0, which has the data of this API (got ${config.shard})`;
  if (isAsynchronous(config.protocol)) return `${name}Port cannot be used with the protocol ${config.protocol}`;
  if (config.etcdClientCaFile && !(config.tlsFolder && config.clientPasswordFile))
    return 'etcdClientCaFile requires tlsFolder and clientPasswordFile: without a password, every client has all permissions';
  return null;
}

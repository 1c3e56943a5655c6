/** The errors for calls of etcd that Quorate doesn't have (docs/guides/etcd.md, "Differences from etcd"). */
import { CODES, EtcdError } from '../store/errors.ts';

const PATH_LENGTH_MAX = 128;

/** Each pattern matches the paths of both gRPC and the JSON gateway. */
const ALTERNATIVES: readonly (readonly [RegExp, string])[] = [
  [/\/snapshot$/i, 'set spec.backup and create a Backup resource'],
  [/\/(MoveLeader|transfer-leadership)$/, 'use `kubectl quorate promote`'],
  [/Cluster\/Member|\/cluster\/member\//, 'change members with spec.replicas of the StorageCluster'],
  [/Auth\/|\/auth\//, 'manage users and their permissions in spec.users of the StorageCluster'],
  [/^\/(v3lockpb|v3electionpb|v3\/lock|v3\/election)/, 'use the locks and elections of your client library'],
  [/^\/v2\//, 'use version 3 of the API'],
  [/^\/metrics$/, 'members serve their metrics on the HTTP port'],
  [/^\/(readyz|livez)/, 'use /health'],
];

export function unsupportedCall(verb: string, path: string): EtcdError {
  const shown = path.slice(0, PATH_LENGTH_MAX);
  const alternative = ALTERNATIVES.find(([pattern]) => pattern.test(shown))?.[1];
  return new EtcdError(CODES.unimplemented, `quorate: ${verb} ${shown} is not supported${alternative ? `; ${alternative}` : ''}`);
}

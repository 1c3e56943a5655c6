/** The settings of the operator, which it reads from environment variables. */
import * as z from 'zod';
import { PORTS } from '../api/constants.ts';
import { issuesText, logLevel, descriptionsOf, port, settingsIn, variableOf, wholeNumber } from '../api/settings.ts';
import type { Environment } from '../api/settings.ts';
import { refuse, succeed } from '../base/result.ts';
import type { Result } from '../base/result.ts';

/** Each namespace needs watches of its own. */
export const WATCH_NAMESPACES_MAX = 64;
export const RELEASED_VOLUME_DAYS = 7;

const text = () => z.string().min(1);
const namespacePattern = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

export const operatorSettings = z.object({
  namespace: text().describe('namespace of the operator and its Lease'),
  watchNamespaces: z
    .string()
    .default('')
    .transform((names) => [...new Set(names.split(',').map((name) => name.trim()))].filter((name) => name !== ''))
    .refine((names) => names.length <= WATCH_NAMESPACES_MAX && names.every((name) => namespacePattern.test(name)))
    .transform((names): readonly string[] | null => (names.length === 0 ? null : names))
    .describe(`at most ${WATCH_NAMESPACES_MAX} namespaces to watch, separated by commas; all by default`),
  imageRepository: text().describe('image repository of the members, for `spec.version`'),
  openshift: z.stringbool().optional().describe('true if OpenShift assigns the user and group IDs of pods; false by default'),
  releasedVolumeDays: wholeNumber(0, 36_500)
    .optional()
    .describe(
      `days for which the volumes of a deleted cluster outlive their claims, 0 to 36500; ${RELEASED_VOLUME_DAYS} by default`,
    ),
  leaseName: text().default('quorate-operator').describe('Lease that decides which operator is active'),
  podName: text().describe('name of the pod'),
  podUid: text().optional().describe('UID of the pod'),
  host: text().nullable().default(null).describe('address to listen on; all addresses by default'),
  port: port(PORTS.http, 'health and metrics'),
  logLevel,
});

/** The description of each setting, by key. */
export const OPERATOR_SETTINGS = descriptionsOf(operatorSettings.shape);

export type OperatorSettings = Readonly<Omit<z.output<typeof operatorSettings>, 'podName' | 'podUid'>> & {
  /** Unique to this process. */
  readonly identity: string;
  /** Null selects the service account of the pod. */
  readonly kubeconfigPath: string | null;
};

/** The reason has one line for each invalid or missing variable. */
export function operatorSettingsFrom(environment: Environment): Result<OperatorSettings, string> {
  const given = settingsIn(environment, Object.keys(OPERATOR_SETTINGS));
  const parsed = operatorSettings.safeParse(given);
  if (!parsed.success) return refuse(issuesText(parsed.error, given, OPERATOR_SETTINGS, variableOf));
  const { podName, podUid, ...settings } = parsed.data;
  return succeed({
    ...settings,
    identity: podUid === undefined ? podName : `${podName}_${podUid}`,
    kubeconfigPath: environment.KUBECONFIG || null,
  });
}

/** The fields of a StorageCluster that make it one of two sites: `spec.sites` and `status.sites`. */
import * as z from 'zod';
import { storageSchema, timeField } from './archive-fields.ts';
import { LINK_PORT } from './constants.ts';
import { exposureField } from './network.ts';
import { field, objectName } from './schema.ts';
import type { DeepReadonly, ValidationRule } from './schema.ts';
import { SITE_ROLES, SITE_STATES } from './site-calls.ts';
import { companionPodFields, companionResources } from './companion-resources.ts';

const siteName = () =>
  z
    .string()
    .max(63)
    .regex(/^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/);

const peerSchema = z.object({
  address: field(
    z
      .string()
      .max(260)
      .regex(/^([a-zA-Z0-9][-a-zA-Z0-9.]*|\[[0-9a-fA-F:]+\]):[1-9][0-9]{0,4}$/)
      .optional(),
    `Host and port at which this cluster reaches the Service <name>-link of the other site, such as west.example.com:${LINK_PORT}.`,
  ),
  archive: field(
    z
      .object({
        storage: storageSchema,
        cluster: field(objectName(), 'Name of the StorageCluster in the other site.'),
        namespace: field(objectName().optional(), 'Its namespace; by default, the namespace of this StorageCluster.'),
      })
      .optional(),
    'The archive of the other site, if the sites cannot connect. It is only read. Needs one shard, and no S3 API.',
  ),
});

export const sitesField = field(
  z
    .object({
      self: field(siteName(), 'Name of this site, such as east.'),
      primary: field(siteName(), 'Name of the site that takes writes. To switch over, change it in both sites.'),
      peer: field(
        peerSchema.refine(
          ({ address, archive }) => (address === undefined) !== (archive === undefined),
          'set either address or archive, but not both',
        ),
        'The other site.',
        {
          rules: [
            { rule: 'has(self.address) != has(self.archive)', message: 'set either peer.address or peer.archive, but not both' },
          ],
        },
      ),
      keySecret: field(
        objectName().optional(),
        'With peer.address: Secret whose entry "key", at least 32 random characters, is the same in both sites. It authenticates and encrypts their connections.',
      ),
      resources: field(companionResources.optional(), 'Resources of the link.'),
      ...companionPodFields,
      service: exposureField('With peer.address: the Service <name>-link, to which the other site connects.'),
    })
    .optional(),
  'Makes this cluster the primary or the standby of a cluster in another site. A change restarts no member.',
  {
    rules: [
      {
        rule: '!has(self.peer.address) || has(self.keySecret)',
        message: 'peer.address needs keySecret, the Secret with the key of both sites',
        fieldPath: '.keySecret',
      },
    ],
  },
);
export type Sites = DeepReadonly<NonNullable<z.output<typeof sitesField>>>;

/** For the whole spec. */
export const siteRules: readonly ValidationRule[] = [
  {
    rule: '!has(self.sites) || !has(self.sites.peer.archive) || self.shards == 1 && (!has(self.autoscale) || !has(self.autoscale.shardsMax) || self.autoscale.shardsMax == 1)',
    message: 'shards and autoscale.shardsMax must be 1 with sites.peer.archive: use sites.peer.address',
    fieldPath: '.shards',
  },
  {
    rule: '!has(self.sites) || !has(self.sites.peer.archive) || !has(self.interfaces) || !has(self.interfaces.s3) || !has(self.interfaces.s3.enabled) || !self.interfaces.s3.enabled',
    message: 'interfaces.s3 cannot be enabled with sites.peer.archive: use sites.peer.address',
    fieldPath: '.sites',
  },
  {
    rule: '!has(self.sites) || !has(self.sites.peer.archive) || has(self.backup)',
    message: 'sites.peer.archive needs backup: the other site reads the archive of this one',
    fieldPath: '.backup',
  },
];

export const sitesStatusSchema = z.object({
  role: field(
    z.enum(SITE_ROLES).optional(),
    'Only a Primary takes writes. Fenced: it has stopped, and may have writes that the other site lacks.',
  ),
  state: field(
    z.enum([...SITE_STATES, 'Stopped']),
    'Connected while the standby follows the primary. ArchiveOnly: a primary that cannot see its standby. Otherwise, see the message.',
  ),
  since: timeField('When the state last changed.'),
  message: field(z.string().max(1024).optional(), 'What happens, and what you can do.'),
  lagSeconds: field(z.int().optional(), 'The standby has all writes that are older than this. Rounded up.', { format: 'int64' }),
  lagBytes: field(
    z.int().optional(),
    'Size of the log that the standby has not received, as far as it knows. For an archive, an estimate.',
    { format: 'int64' },
  ),
  completeThrough: timeField('On a standby that is not Connected: it has every write that was acknowledged by this time.'),
  lostAfter: timeField('After a promotion: later writes of the previous primary may be lost.'),
  confirmation: field(
    z.string().max(128).optional(),
    'The value for the annotations quorate.io/promote-site and quorate.io/discard-site-data. It changes with every change of a role, when the standby follows again, and when the link restarts. Absent while a copy is incomplete.',
  ),
});
export type SitesStatus = DeepReadonly<z.output<typeof sitesStatusSchema>>;

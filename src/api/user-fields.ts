/** The fields of a StorageCluster about users. The operator validates the rules, because CEL cannot. */
import * as z from 'zod';
import { field } from './schema.ts';
import type { DeepReadonly } from './schema.ts';

export const USERS_MAX = 64;
/** Users that are being removed are listed too. */
export const USER_STATUSES_MAX = 256;
export const PREVIOUS_PASSWORD_SECONDS = 3600;

export const passwordSecretRefField = (description: string) =>
  field(
    z
      .object({
        name: field(
          z
            .string()
            .max(253)
            .regex(/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/),
          'Name of a Secret in the same namespace.',
        ),
        key: field(z.string().min(1).max(253).default('password'), 'Key of the password in that Secret.'),
      })
      .optional(),
    description,
  );

const userSchema = z.object({
  name: field(
    z
      .string()
      .max(63)
      .regex(/^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/)
      .refine((name) => name !== 'default', 'the name default is reserved'),
    'Name of the user: lower-case letters, digits and "-". Applications find the credentials in the Secret <name>-user-<user>.',
    {
      rules: [
        { rule: "self != 'default'", message: 'the user default always exists and has all permissions; choose another name' },
      ],
    },
  ),
  rules: field(
    z.string().max(4096),
    'Permissions as Redis ACL rules, such as "~cart:* +@all -@dangerous". Everything else is denied. Passwords are not allowed here.',
  ),
  passwordSecretRef: passwordSecretRefField(
    'Where the password is. By default, the operator generates one in the Secret <name>-password-<user>.',
  ),
});

export const usersField = field(
  z
    .array(userSchema)
    .max(USERS_MAX)
    .refine((users) => new Set(users.map(({ name }) => name)).size === users.length, 'names must be unique')
    .optional(),
  'Users besides the default user, each with its own password and permissions. Changes restart no pods.',
  { listType: 'map', listMapKeys: ['name'] },
);

export const previousPasswordSecondsField = field(
  z.int().min(0).max(2_592_000).optional(),
  `Seconds for which the previous password of a user stays valid after its binding got a new one; ${PREVIOUS_PASSWORD_SECONDS} by default. 0 revokes all previous passwords.`,
  { format: 'int32' },
);

const bindingSchema = z.object({ name: field(z.string().max(253), 'Name of the Secret.') });

export const bindingField = field(
  bindingSchema.optional(),
  'The Secret with which applications connect as the default user. It follows the Service Binding specification.',
);

const userStatusSchema = z.object({
  name: field(z.string().max(63), 'Name of the user.'),
  state: field(
    z.enum(['Applied', 'Pending', 'Removing', 'Failed']),
    'Applied: all ready members have the current rules and passwords. Pending: not all have confirmed them. Removing: the user is no longer in the spec, but a member may still accept it. Failed: see the message.',
  ),
  message: field(z.string().max(1024).optional(), 'Why the state is not Applied.'),
  binding: field(bindingSchema.optional(), 'The Secret with which applications connect as this user.'),
  previousPasswordExpiresAt: field(z.string().max(64).optional(), 'When the operator revokes the previous password.', {
    format: 'date-time',
  }),
});
export type UserStatus = DeepReadonly<z.output<typeof userStatusSchema>>;

export const userStatusesField = field(
  z.array(userStatusSchema).max(USER_STATUSES_MAX).optional(),
  'The users, including the default user.',
  {
    listType: 'map',
    listMapKeys: ['name'],
  },
);

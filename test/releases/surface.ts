/** Everything in this build that users' programs, manifests and scripts can name, as lines of surface.txt. */
import { readdirSync, readFileSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { load } from 'js-yaml';
import { ADMIN_PATHS } from '../../src/api/admin-calls.ts';
import { NODE_SETTINGS } from '../../src/api/node-settings.ts';
import { variableOf } from '../../src/api/settings.ts';
import { quorateProgram } from '../../src/tools/cli/commands.ts';
import { devProgram } from '../../src/devcluster/commands.ts';
import { catalogue } from '../../src/interfaces/redis/server-commands/local-commands.ts';
import { OPERATOR_SETTINGS } from '../../src/operator/settings.ts';
import { ROUTES } from '../../src/interfaces/s3/api/routes.ts';
import { filesUnder } from '../tidy/source-files.ts';
import { commandByOpcode } from '../../src/interfaces/redis/command-table.ts';
import { aclCommands } from '../../src/api/users/commands.ts';

interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly enum?: readonly unknown[];
}

interface Definition {
  readonly spec: {
    readonly names: { readonly kind: string; readonly plural: string; readonly shortNames?: readonly string[] };
    readonly versions: readonly { readonly name: string; readonly schema: { readonly openAPIV3Schema: Schema } }[];
  };
}

export function currentSurface(): ReadonlySet<string> {
  const context = { env: {}, stdin: new PassThrough(), stdout: new PassThrough(), stderr: new PassThrough() };
  const kinds: Readonly<Record<string, readonly string[]>> = {
    command: [
      ...[quorateProgram('quorate', context), devProgram(context)].flatMap((program) => commandsOf(program, program.name())),
    ],
    redis: [...catalogue].flatMap(([name, { subcommands }]) => [name, ...subcommands.map((each) => each.name)]),
    // Logs contain opcodes, and the rules that scripts are checked against (rules S15 and S16).
    opcode: Array.from({ length: 4096 }, (_, opcode) => commandByOpcode(opcode) ?? [])
      .flat()
      .map(({ opcode, name }) => `${opcode} ${name}`),
    permission: [...aclCommands].map(([name, { categories, keyAccess, ...access }]) =>
      [
        name,
        ...categories.toSorted().map((category) => `@${category}`),
        ...keyAccess,
        ...Object.entries(access).map(([key, value]) => `${key}=${JSON.stringify(value)}`),
      ].join(' '),
    ),
    route: [
      ...[...ROUTES.keys()].map((name) => `s3 ${name}`),
      ...Object.values(ADMIN_PATHS).map((path) => `member ${path}`),
      ...Object.entries({ member: 'src/server', operator: 'src/operator', archiver: 'src/backup/archive' }).flatMap(
        ([server, folder]) => namesIn(folder, /(?<=app\.(?:get|post)\(')[^']+/g).map((path) => `${server} ${path}`),
      ),
    ],
    resource: readdirSync('crds').flatMap((file) => resourceFields(load(readFileSync(`crds/${file}`, 'utf8')) as Definition)),
    'label-or-annotation': namesIn('src/api', /(?<=')quorate\.io\/[a-z-]+(?=')/g),
    setting: Object.keys(NODE_SETTINGS),
    variable: [
      ...Object.keys(NODE_SETTINGS)
        .map(variableOf)
        .map((name) => `member ${name}`),
      ...Object.keys(OPERATOR_SETTINGS).map((key) => `operator ${variableOf(key)}`),
      ...namesIn('src/tools/cli', /(?<=env\[')(?:QUORATE|REDISCLI)_[A-Z_]+/g).map((name) => `command ${name}`),
    ],
    chart: fieldsOf(JSON.parse(readFileSync('charts/quorate/values.schema.json', 'utf8')) as Schema, 'values'),
    // Other tests compare this page with what members and the operator export.
    metric: readFileSync('docs/reference/metrics.md', 'utf8').match(/(?<=`)quorate_\w+/g) ?? [],
  };
  return new Set(Object.entries(kinds).flatMap(([kind, names]) => names.map((name) => `${kind} ${name}`)));
}

function namesIn(folder: string, pattern: RegExp): readonly string[] {
  return filesUnder(folder, ['.ts']).flatMap(({ text }) => text.match(pattern) ?? []);
}

function commandsOf(command: CommandUnknownOpts, path: string): readonly string[] {
  const flags = command.options.flatMap(({ short, long, argChoices = [] }) => [
    ...[short, long].filter((flag) => flag !== undefined),
    ...argChoices.map((choice) => `${long}=${choice}`),
  ]);
  const below = command.commands.flatMap((each) =>
    [each.name(), ...each.aliases()].flatMap((name) => commandsOf(each, `${path} ${name}`)),
  );
  return [path, ...flags.map((flag) => `${path} ${flag}`), ...below];
}

/** Without `status`, which is output. */
function resourceFields({ spec: { names, versions } }: Definition): readonly string[] {
  return [
    ...[names.plural, ...(names.shortNames ?? [])].map((name) => `${names.kind} as ${name}`),
    ...versions.flatMap(({ name, schema }) =>
      fieldsOf(schema.openAPIV3Schema.properties?.['spec'] ?? {}, `${names.kind} ${name} spec`),
    ),
  ];
}

function fieldsOf({ properties = {}, items, enum: values = [] }: Schema, path: string): readonly string[] {
  return [
    path,
    ...values.map((value) => `${path}=${String(value)}`),
    ...(items ? fieldsOf(items, `${path}[]`).slice(1) : []),
    ...Object.entries(properties).flatMap(([name, schema]) => fieldsOf(schema, `${path}.${name}`)),
  ];
}

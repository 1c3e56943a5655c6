import { describe, expect, test } from '@jest/globals';
import { NODE_SETTINGS } from '../../../../src/api/node-settings.ts';
import { Capacity } from '../../../../src/member/volume/capacity.ts';
import {
  followingMemory,
  nodeConfigFromEnvironment,
  parseNodeConfig,
  withinMachine,
} from '../../../../src/member/settings/node-config.ts';
import { ALL_ADDRESSES } from '../../../../src/base/address-book.ts';

function linesOf(parsed: ReturnType<typeof parseNodeConfig>): readonly string[] {
  return parsed.ok ? [] : parsed.reason.split('\n');
}

const whole = `
name: member-1
dataFolder: /var/lib/quorate
peers: [{name: member-1, host: 127.0.0.1, port: 7946}]
peerSecretFile: /etc/quorate/peer
adminTokenFile: /etc/quorate/admin
`;

test.each([
  ['a large volume', '', 100, 1311],
  ['a volume that has room for less', '', 3.25, 1024],
  ['a volume that is too small for 40%', '', 1, 819],
  ['a limit that was chosen', 'limits: {dataBytesMax: 104857600}', 100, 100],
  ['objects', 's3Port: 9000\nchunkPort: 7947', 100, 819],
])('S17: the limit for data with 2Gi of memory and %s', (_name, more, volumeGib, dataMib) => {
  const parsed = parseNodeConfig(`${whole.replace('7946}', '7946, chunkPort: 7947}')}memoryLimitBytes: ${2 ** 31}\n${more}`);
  expect(parsed.ok ? Math.round(new Capacity(parsed.value, volumeGib * 2 ** 30).baseBytes / 2 ** 20) : parsed).toBe(dataMib);
});

test.each([
  ['the defaults', '', [1311, 1536]],
  ['chosen limits', 'limits: {dataBytesMax: 104857600, cacheBytesMax: 52428800}', [100, 50]],
])('S17: the limits for data and cache after a resize from 512Mi to 2Gi, with %s', (_name, more, mib) => {
  const parsed = parseNodeConfig(`${whole}memoryLimitBytes: ${2 ** 29}\n${more}`);
  if (!parsed.ok) throw new Error(parsed.reason);
  const memory = { limitBytes: 2 ** 29 };
  const config = followingMemory(parsed.value, memory);
  const capacity = new Capacity(config, 100 * 2 ** 30);
  const { limits } = config;
  memory.limitBytes = 2 ** 31;
  expect([capacity.baseBytes, limits.cacheBytesMax].map((bytes) => Math.round(bytes / 2 ** 20))).toEqual(mib);
  expect(config.memoryLimitBytes).toBe(2 ** 31);
});

test.each([
  [1, 1],
  [100, 3],
])('S17: without a memory limit, on a machine with 4 GiB for it, %i GiB of data get a cache of %i', (dataGib, cacheGib) => {
  const parsed = parseNodeConfig(`${whole}limits: {dataBytesMax: ${dataGib * 2 ** 30}}`);
  if (!parsed.ok) throw new Error(parsed.reason);
  const config = withinMachine(parsed.value, 4 * 2 ** 30);
  const { cacheShareBytes, poolBytes } = new Capacity(config).memoryShares;
  expect(config.limits).toMatchObject({ dataBytesMax: dataGib * 2 ** 30, cacheBytesMax: cacheGib * 2 ** 30 });
  expect(cacheShareBytes + poolBytes).toBeLessThan(4 * 2 ** 30);
});

describe('the configuration file', () => {
  test('has a default for every optional setting', () => {
    expect(parseNodeConfig(whole)).toMatchObject({
      ok: true,
      value: { name: 'member-1', clientPort: 6379, peerPort: 7946, httpPort: 8080, clientPasswordFile: null, logLevel: 'info' },
    });
  });

  test.each(['null', '~'])('still takes the word %s for no password and no memory limit', (word) => {
    const config = parseNodeConfig(`${whole}clientPasswordFile: ${word}\nmemoryLimitBytes: ${word}\n`);
    expect(config).toMatchObject({ ok: true, value: { clientPasswordFile: null, memoryLimitBytes: null } });
  });

  test.each([
    ['no YAML', 'name: [', 'invalid YAML'],
    ['an unknown key', `${whole}clientport: 1`, 'clientport'],
    ['an invalid port', `${whole}clientPort: 70000`, 'clientPort'],
    ['a name that is not a DNS label', whole.replace('name: member-1\n', 'name: Member_1\n'), 'name'],
    ['an invalid limit', `${whole}limits: {dataBytesMax: -1}`, 'limits.dataBytesMax'],
    ['a memory limit in MiB', `${whole}memoryLimitBytes: 512`, 'memoryLimitBytes cannot be 512'],
    ['a memory limit in KiB', `${whole}memoryLimitBytes: 4194304`, 'memoryLimitBytes cannot be 4194304'],
    ['a data limit in MiB', `${whole}limits: {dataBytesMax: 2048}`, 'limits.dataBytesMax cannot be 2048'],
    ['a pattern as a prefix', `${whole}eviction: {policy: allkeys-lru, prefixes: ['page:*']}`, 'eviction.prefixes cannot be'],
    ['nothing', '', 'empty'],
  ])('with %s is rejected, and the error names the field', (_what, text, field) => {
    const parsed = parseNodeConfig(text);
    expect(parsed).toMatchObject({ ok: false });
    expect(parsed.ok ? '' : parsed.reason).toContain(field);
  });

  test.each(Object.keys(NODE_SETTINGS))('S19: %s without a value is rejected', (key) => {
    const [name = '', inner] = key.split('.');
    const others = whole.replace(new RegExp(`^${name}:.*$`, 'm'), '');
    for (const empty of ['', '~', '""']) {
      if (['null', '~'].includes(empty) && ['clientPasswordFile', 'memoryLimitBytes'].includes(key)) continue;
      const line = inner === undefined ? `${name}: ${empty}` : `${name}:\n  ${inner}: ${empty}`;
      const problem = `${key} ${empty === '""' ? 'cannot be ""' : 'has no value'}`;
      expect(linesOf(parseNodeConfig(`${others}${line}\n`))).toContainEqual(expect.stringContaining(problem));
    }
  });

  test('`limits:` without entries leaves the defaults', () => {
    expect(parseNodeConfig(`${whole}limits:\n  # clientsMax: 5\n`)).toEqual(parseNodeConfig(whole));
  });

  test('the error has a line for each invalid setting, with its value and the valid ones', () => {
    const text = 'name: Member_1\nclientport: 1\nclientPort: 70000\npeers: []\nlimits: {segmentBytes: 5, sgmentBytes: 5}\n';
    const lines = linesOf(parseNodeConfig(text));
    expect(lines.map((line) => line.split(':')[0]).sort()).toEqual([
      'adminTokenFile is missing',
      'clientPort cannot be 70000',
      'clientport is unknown',
      'dataFolder is missing',
      'limits.segmentBytes cannot be 5',
      'limits.sgmentBytes is unknown',
      'name cannot be "Member_1"',
      'peerSecretFile is missing',
      'peers cannot be []',
    ]);
    expect(lines).toContain(`clientPort cannot be 70000: ${NODE_SETTINGS.clientPort}`);
    expect(lines).toContain(`limits.segmentBytes cannot be 5: at least 65536; ${NODE_SETTINGS['limits.segmentBytes']}`);
    const known = (line: string): readonly string[] => line.replace(/^.*: valid settings are /, '').split(', ');
    expect(known(lines.find((line) => line.startsWith('clientport'))!)).toEqual(expect.arrayContaining(['clientPort', 'limits']));
    expect(known(lines.find((line) => line.startsWith('limits.sg'))!)).toContain('segmentBytes');
  });

  test('the error for an incomplete entry of peers names the entry', () => {
    const incomplete = whole.replace('host: 127.0.0.1, ', '');
    expect(linesOf(parseNodeConfig(incomplete))).toEqual([`peers.0.host is missing: ${NODE_SETTINGS.peers}`]);
  });

  test.each(['hello', '- name: member-1', '~'])(
    '%j contains no settings, and the error names the page with a complete file',
    (text) => {
      expect(linesOf(parseNodeConfig(text))).toEqual([expect.stringContaining('docs/reference/configuration.md')]);
    },
  );

  test('S17: the data limit depends on the memory limit', () => {
    const parsed = parseNodeConfig(`${whole}memoryLimitBytes: 1000000000`);
    expect(parsed.ok && new Capacity(parsed.value).baseBytes).toBe(400_000_000);
  });
});

describe('the environment of a pod', () => {
  const environment = {
    QUORATE_NAME: 'orders-shard-0-1',
    QUORATE_DATA_FOLDER: '/data',
    QUORATE_PEERS: '{name}.orders-members.default.svc',
    QUORATE_PEER_SECRET_FILE: '/etc/quorate/peer/secret',
    QUORATE_ADMIN_TOKEN_FILE: '/etc/quorate/admin/token',
    QUORATE_MEMORY_LIMIT_BYTES: '536870912',
  };

  test('is sufficient', () => {
    expect(nodeConfigFromEnvironment(environment)).toMatchObject({
      ok: true,
      value: {
        name: 'orders-shard-0-1',
        host: ALL_ADDRESSES,
        peers: '{name}.orders-members.default.svc',
        limits: { cacheBytesMax: 536870912 / 2 },
      },
    });
  });

  test.each(Object.keys(environment).filter((name) => name !== 'QUORATE_MEMORY_LIMIT_BYTES'))(
    'without %s is rejected',
    (name) => {
      const parsed = nodeConfigFromEnvironment({ ...environment, [name]: undefined });
      expect(parsed.ok ? '' : parsed.reason).toContain(name);
    },
  );

  test('with a name of release 0.1.0 are rejected, so that no limit is lost', () => {
    expect(linesOf(nodeConfigFromEnvironment({ ...environment, QUORATE_DATA_BYTES_MAX: '50000000' }))).toEqual([
      expect.stringContaining('rename it to QUORATE_LIMITS_DATA_BYTES_MAX'),
    ]);
  });

  test('the error names each empty or invalid variable, and the file for a member run by hand', () => {
    const missing = linesOf(nodeConfigFromEnvironment({}));
    expect(missing.slice(0, -1)).toEqual([
      `QUORATE_NAME is missing: ${NODE_SETTINGS.name}`,
      `QUORATE_DATA_FOLDER is missing: ${NODE_SETTINGS.dataFolder}`,
      `QUORATE_PEERS is missing: ${NODE_SETTINGS.peers}`,
      `QUORATE_PEER_SECRET_FILE is missing: ${NODE_SETTINGS.peerSecretFile}`,
      `QUORATE_ADMIN_TOKEN_FILE is missing: ${NODE_SETTINGS.adminTokenFile}`,
    ]);
    expect(missing.at(-1)).toContain('quorate node --config FILE');
    const invalid = { QUORATE_CLIENT_PORT: 'x', QUORATE_PEERS: 'a', QUORATE_LOG_LEVEL: 'loud', QUORATE_LIMITS_CLIENTS_MAX: '0' };
    expect(linesOf(nodeConfigFromEnvironment({ ...environment, ...invalid })).slice(0, -1)).toEqual([
      `QUORATE_CLIENT_PORT cannot be "x": ${NODE_SETTINGS.clientPort}`,
      `QUORATE_PEERS cannot be "a": ${NODE_SETTINGS.peers}`,
      `QUORATE_LOG_LEVEL cannot be "loud": ${NODE_SETTINGS.logLevel}`,
      `QUORATE_LIMITS_CLIENTS_MAX cannot be "0": at least 1; ${NODE_SETTINGS['limits.clientsMax']}`,
    ]);
  });

  test.each(['QUORATE_PEER_SECRET_FILE', 'QUORATE_ADMIN_TOKEN_FILE', 'QUORATE_CLIENT_PASSWORD_FILE'])(
    'S19: an empty %s is rejected, because it would let everyone in',
    (name) => {
      expect(linesOf(nodeConfigFromEnvironment({ ...environment, [name]: '' }))[0]).toContain(`${name} cannot be ""`);
    },
  );

  test.each([
    'QUORATE_TLS_FOLDER',
    'QUORATE_CLIENT_CA_FILE',
    'QUORATE_CLIENT_CERTIFICATES',
    'QUORATE_HOST',
    'QUORATE_MIN_REPLICAS_TO_ACK',
    'QUORATE_MEMORY_LIMIT_BYTES',
    'QUORATE_EVICTION_DATABASES',
    'QUORATE_EVICTION_PREFIXES',
  ])('S19: an empty %s is rejected, because its default protects less', (name) => {
    const parsed = nodeConfigFromEnvironment({ ...environment, QUORATE_EVICTION_POLICY: 'allkeys-lru', [name]: '' });
    expect(linesOf(parsed)[0]).toContain(`${name} cannot be ""`);
  });

  test('other empty variables count as unset', () => {
    const empty = { QUORATE_S3_PORT: '', QUORATE_LOG_LEVEL: '', QUORATE_LIMITS_CLIENTS_MAX: '' };
    expect(nodeConfigFromEnvironment({ ...environment, ...empty })).toEqual(nodeConfigFromEnvironment(environment));
  });

  test('variables are named after the keys in the file', () => {
    const given = { QUORATE_CLIENT_PORT: '7000', QUORATE_LIMITS_CLIENTS_MAX: '50', QUORATE_LIMITS_SEGMENT_BYTES: '65536' };
    expect(nodeConfigFromEnvironment({ ...environment, ...given })).toMatchObject({
      value: { clientPort: 7000, limits: { clientsMax: 50, segmentBytes: 65_536 } },
    });
  });
});

test.each(['dataFolder:\u00A0', 'dataFolder\u00A0: ', '\u202FdataFolder: '])(
  'the error names the no-break space in %j',
  (key) => {
    expect(linesOf(parseNodeConfig(whole.replace('dataFolder: ', key)))[0]).toMatch(/^line 3 has a no-break space/);
  },
);

test('a value or a comment may have a no-break space', () => {
  expect(linesOf(parseNodeConfig(whole.replace('/lib/', '/my\u00A0data/')))).toEqual([]);
  expect(linesOf(parseNodeConfig(`${whole}clientPort: x #\u00A0comment`)).join()).not.toContain('no-break');
});

/** The reference pages list exactly the conditions, events and errors that the code can report. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { REPLAY_DAMAGED, REPLAY_TOO_LARGE } from '../../../src/api/replay-calls.ts';
import { HALT_REASONS } from '../../../src/api/node-status.ts';
import { CONDITION_REASONS, CONDITION_TYPES, EVENT_REASONS, PHASES } from '../../../src/api/storage-cluster.ts';
import {
  EXIT_DONE,
  EXIT_FAILED,
  EXIT_FORBIDDEN,
  EXIT_NOT_FOUND,
  EXIT_UNREACHABLE,
  EXIT_DAMAGED,
  EXIT_USAGE,
} from '../../../src/system/command.ts';
import { REFUSAL_EXPLANATIONS } from '../../../src/server/http-backend.ts';
import { defaultLimits } from '../../../src/member/settings/limits.ts';
import { announcementOf } from '../../../src/operator/execute/step-events.ts';
import type { Action, ActionType } from '../../../src/operator/plan/step.ts';
import { NodeHttpServer } from '../../../src/server/http-server.ts';
import type { HttpBackend } from '../../../src/server/http-server.ts';
import { filesUnder } from '../../tidy/source-files.ts';

function pageOf(name: string): string {
  return readFileSync(new URL(`../../../docs/reference/${name}`, import.meta.url), 'utf8');
}

/** The table rows under a heading, as cells. */
function rowsUnder(page: string, heading: string): readonly (readonly string[])[] {
  const [, section = ''] = page.split(`\n## ${heading}\n`);
  const [text = ''] = section.split('\n## ');
  return text
    .split('\n')
    .filter((line) => /^\| [`\d]/.test(line))
    .map((line) =>
      line
        .split('|')
        .slice(1, -1)
        .map((cell) => cell.trim()),
    );
}

function wordsUnder(page: string, heading: string): readonly string[] {
  return rowsUnder(page, heading).flatMap(([first = '']) => first.replaceAll('`', '').split(', '));
}

const sorted = (words: Iterable<string>): readonly string[] => [...words].sort();

describe('docs/reference/conditions.md', () => {
  const page = pageOf('conditions.md');

  test.each(CONDITION_TYPES.map((type) => [type]))('explains every reason of %s, and no others', (type) => {
    const reasons: readonly string[] = CONDITION_REASONS[type];
    expect(sorted(wordsUnder(page, type))).toEqual(sorted(reasons.filter((reason) => reason !== 'NotObserved')));
  });

  test('explains NotObserved once, for the first five conditions', () => {
    expect(page).toContain('The first five conditions are `Unknown`, with the reason `NotObserved`');
    const types = CONDITION_TYPES.filter((type) => CONDITION_REASONS[type].some((reason: string) => reason === 'NotObserved'));
    expect(types).toEqual([...page.matchAll(/^## (\w+)$/gm)].slice(0, 5).map(([, heading]) => heading));
  });

  test('says for each reason its status and its meaning', () => {
    const rows = CONDITION_TYPES.flatMap((type) => rowsUnder(page, type));
    for (const [reason, status, meaning] of rows) {
      expect([reason, ['True', 'False', 'Unknown'].includes(status ?? '')]).toEqual([reason, true]);
      expect([reason, (meaning ?? '').length > 10]).toEqual([reason, true]);
    }
  });

  test('explains every phase, and no others', () => {
    expect(sorted(wordsUnder(page, 'Phases'))).toEqual(sorted(PHASES));
  });
});

describe('docs/reference/events.md', () => {
  const rows = ['Normal', 'Warning'].flatMap((type) => wordsUnder(pageOf('events.md'), type).map((reason) => [reason, type]));

  test('explains every event, and no others', () => {
    expect(sorted(rows.map(([reason = '']) => reason))).toEqual(sorted(EVENT_REASONS));
  });

  test('each announced step has its own reason, and each reason is used', () => {
    const types: Readonly<Record<ActionType, true>> = {
      ...{
        'create-secret': true,
        'own-secret': true,
        'hold-template': true,
        'release-template': true,
        'modify-claim': true,
        'generate-password': true,
        'own-password': true,
        'write-user-secret': true,
        'delete-user-secret': true,
        'issue-authority': true,
        'update-tls': true,
        'publish-authorities': true,
        'apply-child': true,
        'delete-child': true,
        'apply-stateful-set': true,
        'record-bootstrap': true,
      },
      ...{
        'record-new-bootstrap': true,
        'record-identity': true,
        'announce-generation': true,
        'bootstrap-node': true,
        'join-node': true,
        'freeze-node': true,
        'await-voters': true,
        'tell-zones': true,
        'add-learner': true,
      },
      ...{ promote: true, 'remove-member': true, 'transfer-leadership': true, 'evict-pod': true, 'delete-broken-pod': true },
      ...{
        'switch-protocol': true,
        'raise-feature-level': true,
        'label-pod': true,
        'resize-pod': true,
        'mark-pod-updated': true,
        'record-volume-change': true,
        'apply-claim': true,
        'grow-claim': true,
        'delete-claim': true,
      },
      ...{ 'recreate-stateful-set': true, 'roll-back': true, 'accept-replacement': true, 'record-retained-volume': true },
      ...{ 'retain-volume': true, 'protect-volume': true, 'restore-claim': true, 'release-volume': true },
      directory: true,
      'move-slots': true,
      'cancel-move': true,
      'assign-slots': true,
      'empty-shard': true,
      'add-shard': true,
      'own-shard': true,
      'remove-shard': true,
      'tear-down': true,
      'delete-shard': true,
      'apply-companion': true,
      'delete-companion': true,
      'record-autoscale': true,
      'forget-template': true,
      'record-hibernation': true,
      'record-restore': true,
    };
    // Use a scale-in, because a scale-out disrupts nothing and is not announced.
    const announced = Object.keys(types).map((type) => announcementOf({ type, replicas: 3, replicasBefore: 5 } as Action));
    const planned = filesUnder('src/operator', ['.ts']).flatMap(({ text }) =>
      [...text.matchAll(/reason: '([A-Z]\w+)',\s*action: '/g)].map(([, reason = '']) => reason),
    );
    expect(sorted(new Set([...announced.filter((reason) => reason !== null), ...planned]))).toEqual(sorted(EVENT_REASONS));
  });

  test('marks warnings as warnings', () => {
    const planned = filesUnder('src/operator', ['.ts']).flatMap(({ text }) =>
      [...text.matchAll(/type: '(Normal|Warning)',\s*reason: '([A-Z]\w+)',\s*action: '/g)].map(([, type, reason]) => [
        reason,
        type,
      ]),
    );
    expect(planned.length).toBeGreaterThan(3);
    const documented = new Map(rows.map(([reason, type]) => [reason, type]));
    for (const [reason, type] of planned) expect([reason, documented.get(reason)]).toEqual([reason, type]);
  });
});

describe('docs/reference/errors.md', () => {
  const page = pageOf('errors.md');

  test('explains every error code for clients, and no others', () => {
    const sources = filesUnder('src', ['.ts']).filter(({ path }) =>
      /^src\/(member|storage\/keyspace|interfaces\/redis|server)\//.test(path),
    );
    const said = sources.flatMap(({ text }) => [
      ...[...text.matchAll(/errorReply\(\s*['`"]([A-Z]+) /g)].map(([, code = '']) => code),
      ...[...text.matchAll(/type: 'refused',?;? (?:readonly )?code: '([A-Z]+)'/g)].map(([, code = '']) => code),
      ...[...text.matchAll(/readonly code: ((?:'[A-Z]+'(?: \| )?)+)/g)].flatMap(([, codes = '']) => codes.match(/[A-Z]+/g) ?? []),
    ]);
    expect(sorted(wordsUnder(page, 'Replies to clients'))).toEqual(sorted(new Set(said)));
  });

  test('explains every error code of admin calls, and no others', () => {
    const text = (path: string): string => filesUnder('src', ['.ts']).find((file) => file.path === path)?.text ?? '';
    const said = [
      ...Object.keys(REFUSAL_EXPLANATIONS),
      REPLAY_DAMAGED,
      REPLAY_TOO_LARGE,
      ...[...text('src/server/http-server.ts').matchAll(/refuseCall\(\s*response,\s*[\w.]+,\s*'([a-z-]+)'/g)].map(
        ([, code = '']) => code,
      ),
      ...[...text('src/server/http-backend.ts').matchAll(/(?:code|reason): '([a-z-]+)'/g)].map(([, code = '']) => code),
      ...[...text('src/replication/log/data-folder.ts').matchAll(/reason: '([a-z-]+)', message/g)].map(([, code = '']) => code),
      ...(/readonly reason: ((?:'[a-z-]+'(?: \| )?)+)/.exec(text('src/replication/log/data-folder.ts'))?.[1]?.match(/[a-z-]+/g) ??
        []),
    ];
    expect(sorted(wordsUnder(page, 'Errors of admin calls'))).toEqual(sorted(new Set(said)));
  });

  test('explains every halt reason of a member, and no others', () => {
    expect(sorted(wordsUnder(page, 'Halted members'))).toEqual(sorted(HALT_REASONS));
  });

  test('lists the exit codes of the command line', () => {
    const codes = [EXIT_DONE, EXIT_FAILED, EXIT_USAGE, EXIT_NOT_FOUND, EXIT_FORBIDDEN, EXIT_UNREACHABLE, EXIT_DAMAGED];
    expect(wordsUnder(page, 'Exit codes of the command line')).toEqual(codes.map(String));
  });
});

describe('docs/reference/configuration.md, admin calls', () => {
  const calls = rowsUnder(pageOf('configuration.md'), 'Admin calls').flatMap(([names = '', ...cells]) =>
    names.split(', ').map((name) => {
      const [, method = 'POST', call = ''] = /^`(?:(GET) )?([a-z-]+)`$/.exec(name) ?? [];
      return {
        call: `${method} /admin/${call}`,
        path: `/admin/${call}`,
        body: /^`(\{.*\})`$/.exec(cells[0] ?? '')?.[1] ?? '',
        refusals: [...(cells.at(-1) ?? '').matchAll(/`([a-z-]+)`/g)].map(([, code = '']) => code),
      };
    }),
  );

  test('lists every admin call, and no others', () => {
    const reads: readonly string[] = [ADMIN_PATHS.snapshot, ADMIN_PATHS.folder];
    const taken = Object.values(ADMIN_PATHS).map((path) => `${reads.includes(path) ? 'GET' : 'POST'} ${path}`);
    expect(sorted(calls.map(({ call }) => call))).toEqual(sorted(taken));
  });

  test('every error in docs/reference/errors.md belongs to a call, and every error of a call is documented', () => {
    const ofEveryCall = ['unauthorized', 'tls-required', 'malformed', 'not-found'];
    const ofTheLeader = ['not-serving', 'not-leader', 'unknown', 'timeout'];
    const named = new Set([...ofEveryCall, ...ofTheLeader, ...calls.flatMap(({ refusals }) => refusals)]);
    expect(sorted(named)).toEqual(sorted(wordsUnder(pageOf('errors.md'), 'Errors of admin calls')));
  });

  test('each example body is valid, and only `leader` is optional', async () => {
    const token = 'admin-token';
    const took = () => Promise.resolve({ ok: true, body: {} } as const);
    const backend: HttpBackend = {
      ...{
        bootstrap: took,
        join: took,
        changeConfiguration: took,
        transferLeadership: took,
        raiseFeatureLevel: took,
        setTimeBack: took,
        check: took,
        giveUp: took,
        podDeleted: took,
        storeDirectory: took,
        moveSlots: took,
        cancelMove: took,
        assignSlots: took,
        site: took,
        siteChunks: took,
        siteChunk: took,
      },
      status: () => Promise.reject(new Error('nobody asks for it')),
      readiness: () => ({ ready: true, reason: 'leads' }),
      metrics: () => Promise.resolve({ contentType: 'text/plain', text: '' }),
      adminToken: () => token,
      recover: took,
      log: took,
      chunk: took,
      keepGarbage: took,
      freeze: took,
      awaitVoters: took,
      setZones: took,
      restoreChunk: took,
      restoreState: took,
      restoreReplay: took,
      emptyShard: took,
      restore: took,
      folder: took,
      saveSnapshot: () => Promise.resolve({ ok: false, status: 409, code: 'busy', message: 'no state here', leader: null }),
      stop: () => undefined,
    };
    const server = new NodeHttpServer(backend);
    const port = await server.listen('127.0.0.1', 0);
    const statusOf = async (path: string, body: object): Promise<number> => {
      const headers = { authorization: `Bearer ${token}` };
      const answer = await fetch(`http://127.0.0.1:${port}${path}`, { method: 'POST', headers, body: JSON.stringify(body) });
      await answer.body?.cancel();
      return answer.status;
    };
    try {
      for (const { path, body } of calls.filter((each) => each.body !== '')) {
        const fields = Object.entries(JSON.parse(body) as Readonly<Record<string, unknown>>);
        expect([path, await statusOf(path, Object.fromEntries(fields))]).toEqual([path, 200]);
        for (const [field] of fields) {
          const rest = Object.fromEntries(fields.filter(([name]) => name !== field));
          expect([path, field, await statusOf(path, rest)]).toEqual([path, field, field === 'leader' ? 200 : 400]);
        }
      }
    } finally {
      await server.close();
    }
  });
});

test.each(['alerts.yaml', 'dashboard.json'])('%s of the chart uses existing metrics', (file) => {
  const namesIn = (text: string): readonly string[] =>
    text.replaceAll('_bucket{', '{').match(/\bquorate_(?!io)[a-z0-9_]+/g) ?? [];
  const named = namesIn(readFileSync(new URL(`../../../charts/quorate/files/${file}`, import.meta.url), 'utf8'));
  const known = new Set(namesIn(pageOf('metrics.md')));
  expect(named.length).toBeGreaterThan(3);
  expect(named.filter((name) => !known.has(name))).toEqual([]);
});

test('docs/reference/limits.md explains every configurable limit', () => {
  const page = pageOf('limits.md');
  expect(Object.keys(defaultLimits(null)).filter((key) => !page.includes(`\`limits.${key}\``))).toEqual([]);
});

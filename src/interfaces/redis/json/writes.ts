/** The JSON commands that set and remove values of any kind. */
import { integerReply, NULL, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, optionAt, textOf } from '../../../storage/keyspace/commands/arguments.ts';
import { growingWrite, invalid, keyAt, write } from '../../../storage/keyspace/commands/command.ts';
import type { KeyspaceWriter } from '../../../storage/keyspace/commands/command.ts';
import { SYNTAX_ERROR, wrongNumberOfArguments } from '../../../storage/keyspace/commands/errors.ts';
import type { Json } from '../../../storage/keyspace/json/branch.ts';
import { childOf, kindOf, sizeOf } from '../../../storage/keyspace/json/nodes.ts';
import { TOO_DEEP, TOO_LARGE } from '../../../storage/keyspace/json/parser.ts';
import type { ParsedJson } from '../../../storage/keyspace/json/parser.ts';
import { childrenOfText, JsonError, objectText } from '../../../storage/keyspace/json/text.ts';
import type { Step } from '../../../storage/keyspace/json/text.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { JSON_BYTES_MAX, JSON_DEPTH_MAX } from '../../../storage/keyspace/limits.ts';
import type { Parse } from '../command-row.ts';
import { parsePath } from './path.ts';
import type { Path } from './path.ts';
import { inEditOrder, jsonAt, outermost, Plan } from './plan.ts';
import { documentAt, NO_DOCUMENT, replying } from './replies.ts';
import { isNumber, Search, stepsTo } from './search.ts';
import type { Match } from './search.ts';

interface Places {
  readonly matches: readonly Match[];
  /** Where to add the value if nothing matches; null if its parent is missing, too. */
  readonly newPath: () => readonly Step[] | null;
}

function placesOf(writer: KeyspaceWriter, key: Key, { segments }: Path): Places {
  const document = documentAt(writer, key);
  const search = document && new Search(document, writer.budget);
  const newPath = (): readonly Step[] | null => {
    if (segments.length === 0) return [];
    if (!search) throw new JsonError('new objects must be created at the root');
    const steps = segments.map(({ isRecursive, selectors: [first, ...others] }) => {
      if (isRecursive || others.length > 0 || first?.type !== 'child') throw new JsonError('wrong static path');
      return first.step;
    });
    const name = steps.at(-1);
    if (typeof name !== 'string') throw new JsonError('array index out of range');
    const [parent] = search.find(segments.slice(0, -1));
    return parent && kindOf(parent.value) === 'object' ? [...stepsTo(parent), name] : null;
  };
  return { matches: search?.find(segments) ?? [], newPath };
}

/** @param condition NX, XX, or empty */
function planSet(writer: KeyspaceWriter, key: Key, path: Path, value: ParsedJson, condition: string): Plan {
  const [plan, { matches, newPath }] = [new Plan(writer, key), placesOf(writer, key, path)];
  if (condition !== 'NX') for (const target of outermost(matches)) plan.set(target.path, value);
  const added = matches.length === 0 && condition !== 'XX' ? newPath() : null;
  if (added) plan.set(added, value);
  return plan;
}

/** With these, RedisJSON saves memory in arrays of floats. Here they keep all their digits. */
const FLOAT_TYPES = ['BF16', 'FP16', 'FP32', 'FP64'];

export const parseSet: Parse = (command, keys) => {
  let condition = '';
  for (let at = 4; at < command.length; at += 1) {
    const option = optionAt(command, at);
    if (condition === '' && (option === 'NX' || option === 'XX')) condition = option;
    else if (option !== 'FPHA' || !FLOAT_TYPES.includes(optionAt(command, ++at))) return invalid(SYNTAX_ERROR);
  }
  return growingWrite(
    replying((writer) => {
      const plan = planSet(writer, keyAt(keys, 0), parsePath(command[2]), jsonAt(writer, command, 3), condition);
      plan.check().apply('json.set');
      return plan.isEmpty ? NULL : OK;
    }),
  );
};

/** As in RedisJSON, all paths refer to the documents before the command. */
export const parseMset: Parse = (command, keys) => {
  if (command.length % 3 !== 1) return invalid(wrongNumberOfArguments('json.mset'));
  return growingWrite(
    replying((writer) => {
      let plannedBytes = 0;
      const bytesByKey = new Map<string, number>();
      const plans = keys.map((key, at) => {
        const plan = planSet(writer, key, parsePath(command[3 * at + 2]), jsonAt(writer, command, 3 * at + 3), '');
        const earlierBytes = bytesByKey.get(textOf(key.bytes));
        const keyBytes = (earlierBytes ?? documentAt(writer, key)?.length ?? 0) + plan.bytes;
        if (earlierBytes !== undefined && keyBytes > JSON_BYTES_MAX) throw new JsonError(TOO_LARGE);
        bytesByKey.set(textOf(key.bytes), keyBytes);
        plannedBytes += plan.check(plannedBytes).bytes;
        return plan;
      });
      let isComplete = true;
      for (const plan of plans) {
        isComplete &&= plan.hasItsPlaces;
        plan.apply('json.mset');
      }
      return isComplete ? OK : NULL;
    }),
  );
};

/** What a patch makes of a value that is no object. */
function withoutNulls(patch: string): string {
  if (kindOf(patch) !== 'object') return patch;
  const members = [...childrenOfText(patch)].filter(([, text]) => text !== 'null');
  return objectText(members.map(([name, text]) => [name, withoutNulls(text)]));
}

/** RFC 7396. The caller has checked the depth. */
function planMerge(plan: Plan, search: Search, path: readonly Step[], value: Json | undefined, patch: string): void {
  search.visit(patch);
  if (value === undefined || kindOf(value) !== 'object' || kindOf(patch) !== 'object') {
    plan.set(path, { text: withoutNulls(patch), depth: 0 });
    return;
  }
  for (const [name, text] of childrenOfText(patch)) {
    search.visit(value);
    const child = childOf(value, name);
    if (text !== 'null') planMerge(plan, search, [...path, name], child, text);
    else if (child !== undefined) plan.remove([...path, name]);
  }
}

export const parseMerge: Parse = (command, keys) =>
  growingWrite(
    replying((writer) => {
      const [key, path, patch] = [keyAt(keys, 0), parsePath(command[2]), jsonAt(writer, command, 3)];
      const [plan, document, { matches, newPath }] = [
        new Plan(writer, key),
        documentAt(writer, key),
        placesOf(writer, key, path),
      ];
      if (document && matches.length > 0) {
        const search = new Search(document, writer.budget, patch.text.length);
        for (const target of inEditOrder(matches)) {
          if (target.path.length + patch.depth > JSON_DEPTH_MAX) throw new JsonError(TOO_DEEP);
          planMerge(plan, search, target.path, target.value, patch.text);
        }
      } else {
        const added = newPath();
        if (!added) return NULL;
        plan.set(added, patch);
      }
      plan.check().apply('json.merge');
      return OK;
    }),
  );

/** For commands with a key and an optional path. */
function shrinking(run: (writer: KeyspaceWriter, key: Key, path: Path) => Reply): Parse {
  return (command, keys) => {
    if (command.length > 3) return invalid(wrongNumberOfArguments(textOf(argumentAt(command, 0)).toLowerCase()));
    return write(replying((writer) => run(writer, keyAt(keys, 0), parsePath(command[2]))));
  };
}

/** As in RedisJSON, the key goes with the last child of the root. */
export const parseDel = shrinking((writer, key, path) => {
  const [plan, document] = [new Plan(writer, key), documentAt(writer, key)];
  const targets = outermost(placesOf(writer, key, path).matches);
  if (!document || targets.length === 0) return integerReply(0);
  const children = targets.filter((target) => target.path.length === 1).length;
  if (path.segments.length === 0 || children === sizeOf(document.root)) {
    writer.remove(key);
    writer.notify('d', 'json.del', key);
  } else for (const target of targets) plan.remove(target.path);
  plan.apply('json.del');
  return integerReply(targets.length);
});

export const parseClear = shrinking((writer, key, path) => {
  if (!documentAt(writer, key)) return NO_DOCUMENT;
  const plan = new Plan(writer, key);
  const { matches } = placesOf(writer, key, path);
  const targets = outermost(matches.filter(({ value }) => (isNumber(value) ? Number(value) !== 0 : sizeOf(value) > 0)));
  for (const { path: steps, value } of targets)
    plan.replace(steps, isNumber(value) ? '0' : kindOf(value) === 'array' ? '[]' : '{}');
  plan.apply('json.clear');
  return integerReply(targets.length);
});

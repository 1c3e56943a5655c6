/** The JSON commands that only read. */
import { REPLY_DEPTH_MAX } from '../../../base/reply-codec.ts';
import { arrayReply, integerReply, NULL } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, optionAt, textOf } from '../../../storage/keyspace/commands/arguments.ts';
import type { Budget } from '../../../storage/keyspace/budgets/budget.ts';
import { invalid, keyAt, read } from '../../../storage/keyspace/commands/command.ts';
import type { CommandArguments, KeyspaceView } from '../../../storage/keyspace/commands/command.ts';
import { SYNTAX_ERROR, wrongNumberOfArguments } from '../../../storage/keyspace/commands/errors.ts';
import type { Json } from '../../../storage/keyspace/json/branch.ts';
import { childrenOf, kindOf, piecesOf, sizeOf, textOfJson } from '../../../storage/keyspace/json/nodes.ts';
import { parseJson } from '../../../storage/keyspace/json/parser.ts';
import { JsonError, quoted, unquoted } from '../../../storage/keyspace/json/text.ts';
import type { JsonKind } from '../../../storage/keyspace/json/text.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { JSON_PATH_BYTES_MAX } from '../../../storage/keyspace/limits.ts';
import { AFTER_SUBCOMMAND, helpReply, helpSubcommand, READ } from '../command-row.ts';
import type { CommandRow, Parse } from '../command-row.ts';
import { subcommandOf } from '../commands/subcommands.ts';
import { parsePath } from './path.ts';
import type { Path } from './path.ts';
import {
  bytesReply,
  documentAt,
  indexOr,
  NO_DOCUMENT,
  NO_PATH,
  noPathOr,
  numberReply,
  replying,
  spendReply,
  TextReply,
  wrongKind,
} from './replies.ts';
import type { Layout } from './replies.ts';
import { Search } from './search.ts';

/** The levels that JSON.RESP leaves to the reply of a JSONPath and to EXEC. */
const RESP_DEPTH_MAX = REPLY_DEPTH_MAX - 10;

type Read = (view: KeyspaceView, command: CommandArguments, key: Key) => Reply;

function reading(run: Read, wordsMax = Infinity): Parse {
  return (command, keys) => {
    if (command.length > wordsMax) return invalid(wrongNumberOfArguments(textOf(argumentAt(command, 0)).toLowerCase()));
    return read(replying((view) => run(view, command, keyAt(keys, 0))));
  };
}

/** A command with a reply for each selected value. RedisJSON's commands differ in what they reply without one. */
interface Question {
  /** Values of other kinds get null, or with a legacy path, `otherKind`. */
  readonly only?: { readonly kind: JsonKind; readonly otherKind: Reply };
  /** For JSONPath, and for a legacy path. */
  readonly noKey: readonly [Reply, Reply];
  /** For a legacy path. */
  readonly noMatch: Reply;
  readonly answer: (value: Json, budget: Budget, search: Search) => Reply;
}

function ask(view: KeyspaceView, key: Key, pathWord: Buffer | undefined, { only, noKey, noMatch, answer }: Question): Reply {
  const [{ segments, isLegacy }, document] = [parsePath(pathWord), documentAt(view, key)];
  if (!document) return noKey[isLegacy ? 1 : 0];
  const search = new Search(document, view.budget);
  const replyFor = ({ value }: { readonly value: Json }): Reply => {
    spendReply(view.budget, 0);
    if (only && kindOf(value) !== only.kind) return isLegacy ? only.otherKind : NULL;
    return answer(value, view.budget, search);
  };
  const replies: Reply[] = [];
  search.forEach(segments, (match) => {
    if (!isLegacy || replies.length === 0) replies.push(replyFor(match));
  });
  return isLegacy ? (replies[0] ?? noMatch) : arrayReply(replies);
}

function asking(question: Question): Parse {
  return reading((view, command, key) => ask(view, key, command[2], question), 3);
}

function getOptionsOf(command: CommandArguments): { readonly paths: readonly Path[]; readonly layout: Layout | null } {
  const paths: Path[] = [];
  let layout: Layout | null = null;
  for (let at = 2; at < command.length; at += 1) {
    const option = optionAt(command, at);
    if (option === 'INDENT' || option === 'NEWLINE' || option === 'SPACE') {
      const text = command[++at];
      if (!text || text.length > JSON_PATH_BYTES_MAX) throw new JsonError(SYNTAX_ERROR);
      layout ??= { INDENT: '', NEWLINE: '', SPACE: '' };
      layout[option] = textOf(text);
    } else if (option === 'FORMAT') throw new JsonError('the option FORMAT is not supported');
    else if (option !== 'NOESCAPE') paths.push(parsePath(command[at]));
  }
  return { paths: paths.length > 0 ? paths : [parsePath(undefined)], layout };
}

/** False if a legacy path selects nothing. */
function writeMatches(out: TextReply, search: Search, { segments }: Path, isLegacy: boolean): boolean {
  let count = 0;
  search.forEach(segments, ({ value }) => {
    if (!isLegacy) out.text(count === 0 ? '[' : ',');
    if (!isLegacy || count === 0) out.value(value);
    count += 1;
  });
  if (!isLegacy) out.text(count === 0 ? '[]' : ']');
  return !isLegacy || count > 0;
}

export const parseGet = reading((view, command, key) => {
  const [{ paths, layout }, document] = [getOptionsOf(command), documentAt(view, key)];
  if (!document) return NULL;
  const [search, out] = [new Search(document, view.budget), new TextReply(view.budget, layout)];
  const isLegacy = paths.every((path) => path.isLegacy);
  const distinct = new Map(paths.map((path) => [path.source, path]));
  for (const [at, path] of [...distinct.values()].entries()) {
    if (paths.length > 1) out.text(`${at === 0 ? '{' : ','}${quoted(path.source)}:`);
    if (!writeMatches(out, search, path, isLegacy)) return NO_PATH;
  }
  return out.text(paths.length > 1 ? '}' : '').end();
});

export const parseMget: Parse = (command, keys) =>
  read(
    replying((view) => {
      const path = parsePath(command.at(-1));
      const replyFor = (key: Key): Reply => {
        const [document, out] = [documentAt(view, key), new TextReply(view.budget)];
        return document && writeMatches(out, new Search(document, view.budget), path, path.isLegacy) ? out.end() : NULL;
      };
      return arrayReply(keys.map(replyFor));
    }),
  );

export const parseType = reading((view, command, key) => {
  const reply = ask(view, key, command[2], {
    noKey: [NULL, NULL],
    noMatch: NULL,
    answer: (value, budget) => bytesReply(budget, kindOf(value)),
  });
  return { type: 'by-protocol', resp2: reply, resp3: arrayReply([reply]) };
}, 3);

export const parseStrlen = asking({
  only: { kind: 'string', otherKind: wrongKind('string') },
  noKey: [NO_DOCUMENT, NULL],
  noMatch: NO_PATH,
  answer: (value) => integerReply(unquoted(textOfJson(value)).length),
});

export const parseArrlen = asking({
  only: { kind: 'array', otherKind: noPathOr('not an array') },
  noKey: [NO_DOCUMENT, NULL],
  noMatch: NO_PATH,
  answer: (value) => integerReply(sizeOf(value)),
});

export const parseObjlen = asking({
  only: { kind: 'object', otherKind: wrongKind('object') },
  noKey: [noPathOr('not an object'), NULL],
  noMatch: NULL,
  answer: (value) => integerReply(sizeOf(value)),
});

export const parseObjkeys = asking({
  only: { kind: 'object', otherKind: noPathOr('not an object') },
  noKey: [NO_DOCUMENT, NULL],
  noMatch: NULL,
  answer: (value, budget) => arrayReply(Array.from(childrenOf(value), ([name]) => bytesReply(budget, unquoted(String(name))))),
});

export const parseArrindex = reading((view, command, key) => {
  const [from, to] = [indexOr(0, command, 4), indexOr(0, command, 5)];
  const { text } = parseJson(argumentAt(command, 3), () => view.budget.spendElements(1));
  const answer: Question['answer'] = (array, _budget, search) => {
    const size = sizeOf(array);
    const start = Math.max(0, from < 0 ? size + from : Math.min(from, size - 1));
    const end = to > 0 ? to : size + to;
    for (const [index, element] of childrenOf(array, start)) {
      if (Number(index) >= end) break;
      if (search.areEqual(element, text, false)) return integerReply(Number(index));
    }
    return integerReply(-1);
  };
  const only = { kind: 'array', otherKind: wrongKind('array') } as const;
  return ask(view, key, command[2], { only, noKey: [NO_PATH, NO_PATH], noMatch: NO_PATH, answer });
}, 6);

function respOf(value: Json, budget: Budget, depth: number): Reply {
  const kind = kindOf(value);
  if (kind === 'string') return bytesReply(budget, unquoted(textOfJson(value)));
  spendReply(budget, 0);
  if (kind === 'null') return NULL;
  if (kind === 'boolean') return { type: 'simple', text: textOfJson(value) };
  if (kind === 'integer' || kind === 'number') return numberReply(textOfJson(value));
  if (depth === RESP_DEPTH_MAX) throw new JsonError(`JSON.RESP returns at most ${RESP_DEPTH_MAX} levels; use JSON.GET`);
  const items: Reply[] = [{ type: 'simple', text: kind === 'array' ? '[' : '{' }];
  for (const [step, child] of childrenOf(value)) {
    if (typeof step === 'string') items.push(bytesReply(budget, unquoted(step)));
    items.push(respOf(child, budget, depth + 1));
  }
  return arrayReply(items);
}

export const parseResp = asking({ noKey: [NULL, NULL], noMatch: NO_PATH, answer: (value, budget) => respOf(value, budget, 0) });

// prettier-ignore
export const DEBUG_SUBCOMMANDS: readonly CommandRow[] = [
  { name: 'memory', syntax: 'key [path]', since: '8.0.0', summary: 'Tells how many bytes of text JSON values have',
    arity: -3, flags: READ, keys: AFTER_SUBCOMMAND },
  helpSubcommand('JSON.DEBUG', '8.0.0'),
];

const MEMORY: Question = {
  noKey: [arrayReply([]), integerReply(0)],
  noMatch: NO_PATH,
  answer: (value, _budget, search) => {
    let bytes = 0;
    for (const piece of piecesOf(value)) {
      search.visit(piece);
      bytes += piece.length;
    }
    return integerReply(bytes);
  },
};

export const parseDebug: Parse = (command, keys, database) => {
  const subcommand = subcommandOf(command, 'JSON.DEBUG', DEBUG_SUBCOMMANDS);
  if (typeof subcommand !== 'string') return invalid(subcommand);
  if (subcommand === 'HELP') return read(() => helpReply('JSON.DEBUG', DEBUG_SUBCOMMANDS));
  if (command.length > 4) return invalid(wrongNumberOfArguments('json.debug|memory'));
  return reading((view, words, key) => ask(view, key, words[3], MEMORY))(command, keys, database);
};

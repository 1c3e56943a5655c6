/** GEOSEARCH, GEORADIUS and their relatives. They read only the cells around the centre (see geohash.ts). */
import { arrayReply, bulkReply, errorReply, integerReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, integerAt, optionAt, textOf } from '../../../storage/keyspace/commands/arguments.ts';
import { GROW, ONE_KEY, READ, TWO_KEYS, dataCommands } from '../command-row.ts';
import type { MovableKeys } from '../command-row.ts';
import { growingWrite, invalid, keyAt, read } from '../../../storage/keyspace/commands/command.ts';
import type { CommandArguments, CommandDefinition, KeyspaceView } from '../../../storage/keyspace/commands/command.ts';
import {
  NOT_AN_INTEGER,
  REPLY_TOO_LONG,
  SYNTAX_ERROR,
  WRONG_TYPE,
  NO_MEMORY_TO_SORT,
} from '../../../storage/keyspace/commands/errors.ts';
import { distanceWithin, positionAt, rangesAround } from './geohash.ts';
import type { Position, Shape } from './geohash.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { SortedSetValue } from '../../../storage/keyspace/values/sorted-set.ts';
import type { Scored } from '../../../storage/keyspace/values/sorted-set.ts';
import { collectionAt, parseFloat64, take, store } from './collections.ts';
import { distanceReply, pointAt, pointReply, unitAt } from './geo.ts';
import { ELEMENTS_EXCEEDED } from '../../../storage/keyspace/budgets/old-limits.ts';
import { contains, polygonAt } from './geo-polygon.ts';
import { withNewOptions } from './new-options.ts';
import { FirstItems } from './selection.ts';
import type { Ordering } from './selection.ts';
import { storedLimit } from './result-limits.ts';

const NO_MEMBER = errorReply('ERR could not decode requested zset member');

/** The centre may be a member of the set. */
type Centre = Position | Buffer;
type Extent = { readonly radius: number } | { readonly width: number; readonly height: number };

interface Search {
  centre: Centre | null;
  extent: Extent | null;
  /** The polygon inside the extent, if there is one. */
  vertices: readonly Position[] | null;
  /** The unit of distances, in metres. */
  unit: number;
  order: 'ASC' | 'DESC' | null;
  /** 0: no limit. */
  count: number;
  /** Whether to return any matching members instead of the nearest ones. */
  any: boolean;
  readonly shown: Set<Detail>;
  storesDistance: boolean;
  isStored: boolean;
}

/** Only repeated options exceed this. Without a limit, finding the keys of GEORADIUS would take quadratic time. */
const WORDS_MAX = 64;

type Detail = 'WITHDIST' | 'WITHHASH' | 'WITHCOORD';

/** The forms of the command. `firstOption` is the position of the first option. */
interface Form {
  readonly firstOption: number;
  readonly kind: 'search' | 'search-store' | 'radius' | 'radius-by-member';
  readonly canStore: boolean;
  readonly hasPolygons?: boolean;
}

/** Reads lengths, followed by their unit. */
function lengthsAt(command: CommandArguments, at: number, names: readonly string[]): readonly number[] | Reply {
  const lengths: number[] = [];
  for (const [offset, name] of names.entries()) {
    const length = parseFloat64(argumentAt(command, at + offset));
    if (length === null) return errorReply(`ERR need numeric ${name}`);
    lengths.push(length);
  }
  if (lengths.some((length) => length < 0))
    return errorReply(names.length === 1 ? 'ERR radius cannot be negative' : 'ERR height or width cannot be negative');
  const unit = unitAt(command, at + names.length);
  return typeof unit === 'number' ? [...lengths.map((length) => length * unit), unit] : unit;
}

/** Returns null, or the error to reply. */
function readExtent(command: CommandArguments, at: number, isBox: boolean, search: Search): Reply | null {
  const lengths = lengthsAt(command, at, isBox ? ['width', 'height'] : ['radius']);
  if ('type' in lengths) return lengths;
  const [first = 0, second = 0, third = 0] = lengths;
  search.extent = isBox ? { width: first, height: second } : { radius: first };
  search.unit = isBox ? third : second;
  return null;
}

/** Reads the option at this position. Returns the number of its arguments, or the error to reply. */
function readOption(
  command: CommandArguments,
  at: number,
  { kind, canStore, hasPolygons }: Form,
  search: Search,
): number | Reply {
  const option = optionAt(command, at);
  const left = command.length - at - 1;
  const isSearch = kind === 'search' || kind === 'search-store';
  if (option === 'WITHDIST' || option === 'WITHHASH' || option === 'WITHCOORD') search.shown.add(option);
  else if (option === 'ANY') search.any = true;
  else if (option === 'ASC' || option === 'DESC') search.order = option;
  else if (option === 'COUNT' && left >= 1) {
    const count = integerAt(command, at + 1);
    if (count === null) return NOT_AN_INTEGER;
    if (count <= 0) return errorReply('ERR COUNT must be > 0');
    search.count = Number(count);
    return 1;
  } else if (!isSearch && canStore && (option === 'STORE' || option === 'STOREDIST') && left >= 1) {
    search.isStored = true;
    search.storesDistance = option === 'STOREDIST';
    return 1;
  } else if (kind === 'search-store' && option === 'STOREDIST') search.storesDistance = true;
  else if (isSearch && option === 'FROMLONLAT' && left >= 2 && !search.centre) {
    const position = pointAt(command, at + 1);
    if ('type' in position) return position;
    search.centre = position;
    return 2;
  } else if (isSearch && option === 'FROMMEMBER' && left >= 1 && !search.centre) {
    search.centre = argumentAt(command, at + 1);
    return 1;
  } else if (isSearch && (option === 'BYRADIUS' || option === 'BYBOX') && !search.extent) {
    const isBox = option === 'BYBOX';
    if (left < (isBox ? 3 : 2)) return SYNTAX_ERROR;
    return readExtent(command, at + 1, isBox, search) ?? (isBox ? 3 : 2);
  } else if (hasPolygons && option === 'BYPOLYGON' && !search.extent && !search.centre) {
    const polygon = polygonAt(command, at + 1);
    if ('type' in polygon) return polygon;
    [search.centre, search.extent, search.vertices] = [polygon.centre, { radius: polygon.radius }, polygon.vertices];
    return 1 + 2 * polygon.vertices.length;
  } else return SYNTAX_ERROR;
  return 0;
}

function parseSearch(command: CommandArguments, form: Form): Search | Reply {
  if (command.length > WORDS_MAX && !form.hasPolygons) return SYNTAX_ERROR;
  const { kind, firstOption } = form;
  const search: Search = {
    centre: null,
    extent: null,
    vertices: null,
    unit: 1,
    order: null,
    count: 0,
    any: false,
    shown: new Set(),
    storesDistance: false,
    isStored: kind === 'search-store',
  };
  if (kind === 'radius' || kind === 'radius-by-member') {
    const centre = kind === 'radius' ? pointAt(command, 2) : argumentAt(command, 2);
    if ('type' in centre) return centre;
    search.centre = centre;
    const refusal = readExtent(command, firstOption - 2, false, search);
    if (refusal) return refusal;
  }
  for (let at = firstOption; at < command.length; at += 1) {
    const skipped = readOption(command, at, form, search);
    if (typeof skipped !== 'number') return skipped;
    at += skipped;
  }
  const name = textOf(argumentAt(command, 0));
  if (search.isStored && search.shown.size > 0) {
    const stored = kind === 'search-store' ? 'GEOSEARCHSTORE' : 'STORE option in GEORADIUS';
    return errorReply(`ERR ${stored} is not compatible with WITHDIST, WITHHASH and WITHCOORD options`);
  }
  if (!search.centre) return errorReply(`ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for ${name}`);
  if (!search.extent) return errorReply(`ERR exactly one of BYRADIUS and BYBOX can be specified for ${name}`);
  if (search.any && search.count === 0) return errorReply('ERR the ANY argument requires COUNT argument');
  return search;
}

interface Found extends Scored {
  readonly position: Position;
  /** From the centre, in metres. */
  readonly metres: number;
}

/** The members that were found, or the error to reply. */
function find(view: KeyspaceView, set: SortedSetValue, search: Search): readonly Found[] | Reply {
  const { centre, extent, vertices, any, count } = search;
  const score = Buffer.isBuffer(centre) ? set.score(centre) : null;
  if (score === undefined || !centre || !extent) return NO_MEMBER;
  const shape: Shape = { centre: Buffer.isBuffer(centre) ? positionAt(score ?? 0) : centre, ...extent };
  const found = new FirstItems(count > 0 ? count : Infinity, orderingOf(search), view.budget);
  let matches = 0;
  for (const { start, end } of rangesAround(shape)) {
    const [first, last] = [set.rankAfter(start), set.rankAfter(end)];
    if (!view.budget.spendElements(last - first)) return ELEMENTS_EXCEEDED;
    for (const scored of take(set.from(first), last - first)) {
      const position = positionAt(scored.score);
      const metres = distanceWithin(shape, position);
      if (metres === null) continue;
      if (vertices && !(view.budget.spendElements(vertices.length >>> 4) && contains(vertices, position))) continue;
      matches += 1;
      if (view.budget.isFormat2 && matches > view.budget.collectedItemsMax) return REPLY_TOO_LONG;
      if (!found.add({ ...scored, position, metres })) return search.isStored ? NO_MEMORY_TO_SORT : REPLY_TOO_LONG;
      if (any && matches === count) return found.sorted();
    }
  }
  return found.sorted();
}

/** With a limit, the nearest members come first, unless ANY was given. */
function orderingOf({ order, any, count }: Search): Ordering<Found> {
  const direction = order === 'DESC' ? -1 : 1;
  const isSorted = order !== null || (count > 0 && !any);
  return {
    compare: (left, right) => (isSorted ? direction * (left.metres - right.metres) : 0),
    bytesOf: ({ member }) => member.length,
    copy: (found, kept) => ({ ...found, member: kept.keep(found.member) }),
  };
}

function foundReply(view: KeyspaceView, found: readonly Found[], { shown, unit }: Search): Reply {
  const items: Reply[] = [];
  for (const { member, score, metres, position } of found) {
    if (!view.budget.spendReplyBytes(member.length, 1 + 2 * shown.size)) return REPLY_TOO_LONG;
    const details: Reply[] = [];
    if (shown.has('WITHDIST')) details.push(distanceReply(metres / unit));
    if (shown.has('WITHHASH')) details.push(integerReply(score));
    if (shown.has('WITHCOORD')) details.push(pointReply(position));
    items.push(details.length === 0 ? bulkReply(member) : arrayReply([bulkReply(member), ...details]));
  }
  return arrayReply(items);
}

function parseGeo(form: Form): CommandDefinition['parse'] {
  return (command, keys) => {
    const search = parseSearch(command, form);
    if ('type' in search) return invalid(search);
    const source = keyAt(keys, form.kind === 'search-store' ? 1 : 0);
    if (!search.isStored) return read((view) => searchReply(view, source, search));
    // If both STORE and STOREDIST are given, the last one counts.
    const target = keyAt(keys, form.kind === 'search-store' ? 0 : keys.length - 1);
    return growingWrite((writer) => {
      const entry = writer.find(source);
      if (entry && entry.type !== 'zset') return WRONG_TYPE;
      const set = collectionAt(writer, source, SortedSetValue);
      const found = set.size === 0 ? [] : find(writer, set, search);
      if ('type' in found) return found;
      const result = new SortedSetValue(writer.pages);
      const fits = storedLimit(writer);
      for (const { member, score, metres } of found) {
        result.set(member, search.storesDistance ? metres / search.unit : score);
        if (!fits(result.length)) return writer.budget.noRoomForResult;
      }
      return store(writer, target, result, 'z', form.kind === 'search-store' ? 'geosearchstore' : 'georadiusstore');
    });
  };
}

function searchReply(view: KeyspaceView, source: Key, search: Search): Reply {
  const entry = view.find(source);
  if (!entry) return arrayReply([]);
  if (entry.type !== 'zset') return WRONG_TYPE;
  const found = find(view, collectionAt(view, source, SortedSetValue), search);
  return 'type' in found ? found : foundReply(view, found, search);
}

/** GEORADIUS names a second key after STORE or STOREDIST. */
function storedKeys(firstOption: number): MovableKeys {
  return {
    fixed: ONE_KEY,
    find: (words, wanted) => {
      if (wanted <= 1 || words.length > WORDS_MAX) return wanted === 1;
      for (let at = firstOption; at < wanted; at += 1) {
        const option = optionAt(words, at);
        if (option !== 'COUNT' && option !== 'STORE' && option !== 'STOREDIST') continue;
        at += 1;
        if (at === wanted) return option !== 'COUNT';
      }
      return false;
    },
  };
}

function withPolygons(form: Form): ReturnType<typeof withNewOptions> {
  return withNewOptions((command, keys, hasPolygons) => parseGeo({ ...form, hasPolygons })(command, keys, 0));
}

const RADIUS = 6;
const RADIUS_BY_MEMBER = 5;

const search = withPolygons({ firstOption: 2, kind: 'search', canStore: false });
const searchStore = withPolygons({ firstOption: 3, kind: 'search-store', canStore: true });
const radius = (canStore: boolean): CommandDefinition['parse'] => parseGeo({ firstOption: RADIUS, kind: 'radius', canStore });
const byMember = (canStore: boolean): CommandDefinition['parse'] =>
  parseGeo({ firstOption: RADIUS_BY_MEMBER, kind: 'radius-by-member', canStore });

// prettier-ignore
export const geoSearchCommands = dataCommands('geo', [
  { name: 'geosearch',
    syntax: 'key [FROMMEMBER:member | FROMLONLAT:(longitude:float latitude:float)] ((BYRADIUS:radius:float (M | KM | FT | MI)) | (BYBOX:width:float height:float (M | KM | FT | MI)) | (BYPOLYGON:num-vertices:int (longitude:float latitude:float)...)) [ASC | DESC] [COUNT:count:int [ANY]] [WITHCOORD] [WITHDIST] [WITHHASH]',
    since: '6.2.0', summary: 'Finds the places inside a circle, a box or a polygon',
    opcode: 354, arity: -7, flags: READ, keys: ONE_KEY, ...search },
  { name: 'geosearchstore',
    syntax: 'destination:key source:key [FROMMEMBER:member | FROMLONLAT:(longitude:float latitude:float)] ((BYRADIUS:radius:float (M | KM | FT | MI)) | (BYBOX:width:float height:float (M | KM | FT | MI)) | (BYPOLYGON:num-vertices:int (longitude:float latitude:float)...)) [ASC | DESC] [COUNT:count:int [ANY]] [STOREDIST]',
    since: '6.2.0', summary: 'Stores the result of GEOSEARCH',
    opcode: 355, arity: -8, flags: GROW, keys: TWO_KEYS, access: 'W R', ...searchStore },
  { name: 'georadius',
    syntax: 'key longitude:float latitude:float radius:float (M | KM | FT | MI) [WITHCOORD] [WITHDIST] [WITHHASH] [COUNT:count:int [ANY]] [ASC | DESC] [STORE:key] [STOREDIST:key]',
    since: '3.2.0', summary: 'Finds the places around a point, and can store them',
    opcode: 356, arity: -6, flags: GROW, keys: storedKeys(RADIUS), access: 'R W W', parse: radius(true) },
  { name: 'georadiusbymember',
    syntax: 'key member radius:float (M | KM | FT | MI) [WITHCOORD] [WITHDIST] [WITHHASH] [COUNT:count:int [ANY]] [ASC | DESC] [STORE:key] [STOREDIST:key]',
    since: '3.2.0', summary: 'Finds the places around another place, and can store them',
    opcode: 357, arity: -5, flags: GROW, keys: storedKeys(RADIUS_BY_MEMBER), access: 'R W W', parse: byMember(true) },
  { name: 'georadius_ro',
    syntax: 'key longitude:float latitude:float radius:float (M | KM | FT | MI) [WITHCOORD] [WITHDIST] [WITHHASH] [COUNT:count:int [ANY]] [ASC | DESC]',
    since: '3.2.10', summary: 'Finds the places around a point',
    opcode: 358, arity: -6, flags: READ, keys: ONE_KEY, parse: radius(false) },
  { name: 'georadiusbymember_ro',
    syntax: 'key member radius:float (M | KM | FT | MI) [WITHCOORD] [WITHDIST] [WITHHASH] [COUNT:count:int [ANY]] [ASC | DESC]',
    since: '3.2.10', summary: 'Finds the places around another place',
    opcode: 359, arity: -5, flags: READ, keys: ONE_KEY, parse: byMember(false) },
]);

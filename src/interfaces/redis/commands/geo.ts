/** Commands on positions, which are stored as the scores of sorted sets. */
import { arrayReply, bulkReply, errorReply, NULL, NULL_ARRAY } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, textOf } from '../../../storage/keyspace/commands/arguments.ts';
import { GROW, ONE_KEY, READ } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import { growingWrite, invalid, keyAt, read } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments } from '../../../storage/keyspace/commands/command.ts';
import { NOT_A_FLOAT, SYNTAX_ERROR } from '../../../storage/keyspace/commands/errors.ts';
import { distance, geohashText, LATITUDE_MAX, LONGITUDE_MAX, positionAt, scoreOf } from './geohash.ts';
import type { Position } from './geohash.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { SortedSetValue } from '../../../storage/keyspace/values/sorted-set.ts';
import type { Scored } from '../../../storage/keyspace/values/sorted-set.ts';
import { choiceAt, collectionAt, parseFloat64 } from './collections.ts';
import { add } from './sorted-sets.ts';

const metresIn: ReadonlyMap<string, number> = new Map([
  ['m', 1],
  ['km', 1000],
  ['ft', 0.3048],
  ['mi', 1609.34],
]);

/** The unit's length in metres. */
export function unitAt(command: CommandArguments, at: number): number | Reply {
  const metres = metresIn.get(textOf(argumentAt(command, at)).toLowerCase());
  return metres ?? errorReply('ERR unsupported unit provided. please use M, KM, FT, MI');
}

/** A longitude, followed by a latitude. */
export function pointAt(command: CommandArguments, at: number): Position | Reply {
  const [longitude, latitude] = [parseFloat64(argumentAt(command, at)), parseFloat64(argumentAt(command, at + 1))];
  if (longitude === null || latitude === null) return NOT_A_FLOAT;
  if (Math.abs(longitude) <= LONGITUDE_MAX && Math.abs(latitude) <= LATITUDE_MAX) return { longitude, latitude };
  return errorReply(`ERR invalid longitude,latitude pair ${longitude.toFixed(6)},${latitude.toFixed(6)}`);
}

export function distanceReply(length: number): Reply {
  return bulkReply(length.toFixed(4));
}

export function pointReply({ longitude, latitude }: Position): Reply {
  return arrayReply([
    { type: 'decimal', value: longitude },
    { type: 'decimal', value: latitude },
  ]);
}

function parseGeoadd(command: CommandArguments, keys: readonly Key[]): Action {
  const options = new Set<'NX' | 'XX' | 'CH'>();
  let first = 2;
  for (let option = choiceAt(command, first, ['NX', 'XX', 'CH']); option; option = choiceAt(command, first, ['NX', 'XX', 'CH'])) {
    options.add(option);
    first += 1;
  }
  if ((command.length - first) % 3 !== 0 || (options.has('NX') && options.has('XX'))) return invalid(SYNTAX_ERROR);
  const given: Scored[] = [];
  for (let at = first; at < command.length; at += 3) {
    const position = pointAt(command, at);
    if ('type' in position) return invalid(position);
    given.push({ score: scoreOf(position), member: argumentAt(command, at + 2) });
  }
  return growingWrite((writer) => add(writer, keyAt(keys, 0), given, options));
}

/** GEOPOS and GEOHASH. */
function parsePositions(reply: (position: Position) => Reply, missing: Reply) {
  return (command: CommandArguments, keys: readonly Key[]): Action =>
    read((view) => {
      const set = collectionAt(view, keyAt(keys, 0), SortedSetValue);
      const members = command.slice(2);
      set.expect(members);
      const scores = members.map((member) => set.score(member));
      return arrayReply(scores.map((score) => (score === undefined ? missing : reply(positionAt(score)))));
    });
}

function parseGeodist(command: CommandArguments, keys: readonly Key[]): Action {
  if (command.length > 5) return invalid(SYNTAX_ERROR);
  const unit = command.length === 5 ? unitAt(command, 4) : 1;
  if (typeof unit !== 'number') return invalid(unit);
  return read((view) => {
    const set = collectionAt(view, keyAt(keys, 0), SortedSetValue);
    const [from, to] = [set.score(argumentAt(command, 2)), set.score(argumentAt(command, 3))];
    if (from === undefined || to === undefined) return NULL;
    return distanceReply(distance(positionAt(from), positionAt(to)) / unit);
  });
}

// prettier-ignore
export const geoCommands = dataCommands('geo', [
  { name: 'geoadd', syntax: 'key [NX | XX] [CH] (longitude:float latitude:float member)...', since: '3.2.0',
    summary: 'Stores places by longitude and latitude',
    opcode: 350, arity: -5, flags: GROW, keys: ONE_KEY, access: 'W', valueType: 'zset', parse: parseGeoadd },
  { name: 'geopos', syntax: 'key member...', since: '3.2.0', summary: 'Reads the coordinates of places',
    opcode: 351, arity: -2, flags: READ, keys: ONE_KEY, valueType: 'zset', parse: parsePositions(pointReply, NULL_ARRAY) },
  { name: 'geohash', syntax: 'key member...', since: '3.2.0', summary: 'Reads the coordinates of places as geohashes',
    opcode: 352, arity: -2, flags: READ, keys: ONE_KEY, valueType: 'zset',
    parse: parsePositions((position) => bulkReply(geohashText(position)), NULL) },
  { name: 'geodist', syntax: 'key member1 member2 [M | KM | FT | MI]', since: '3.2.0',
    summary: 'Measures how far two places are apart',
    opcode: 353, arity: -4, flags: READ, keys: ONE_KEY, valueType: 'zset', parse: parseGeodist },
]);

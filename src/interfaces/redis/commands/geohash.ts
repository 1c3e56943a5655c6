/**
 * Positions on Earth as scores of a sorted set, as in Redis: 52 bits, alternately of the latitude and of the longitude. Members in the
 * same cell of a grid have neighbouring scores, so a search reads only the cells around its centre.
 */
import { arcsine, cosine, sine } from './trigonometry.ts';

export interface Position {
  readonly longitude: number;
  readonly latitude: number;
}

/** The area to search: a circle, or a rectangle whose sides point north and east. Lengths are in metres. */
export type Shape = { readonly centre: Position } & (
  | { readonly radius: number }
  | { readonly width: number; readonly height: number }
);

/** Scores from `start` to before `end`. */
export interface ScoreRange {
  readonly start: number;
  readonly end: number;
}

export const LONGITUDE_MAX = 180;
/** The limit of Web Mercator. */
export const LATITUDE_MAX = 85.05112878;
const STEPS = 26;
const HALF_BITS = 13;
/** One extra bit, because longitude 180 has a separate column after the last one. */
const SPREAD_BITS = HALF_BITS + 1;
const EARTH_RADIUS = 6372797.560856;
const MERCATOR_MAX = 20037726.37;

const radians = (degrees: number): number => degrees * (Math.PI / 180);
const degrees = (angle: number): number => angle / (Math.PI / 180);

/** A cell of a grid with 2^steps columns and rows. */
interface Cell {
  readonly column: number;
  readonly row: number;
  readonly steps: number;
}

/** Spreads the bits by inserting a zero before each one. */
function spread(bits: number): number {
  let spreadBits = 0;
  for (let at = 0; at < SPREAD_BITS; at += 1) spreadBits |= ((bits >>> at) & 1) << (2 * at);
  return spreadBits;
}

function gather(bits: number): number {
  let gathered = 0;
  for (let at = 0; at < SPREAD_BITS; at += 1) gathered |= ((bits >>> (2 * at)) & 1) << at;
  return gathered;
}

const HALF = 2 ** HALF_BITS;

function interleave(column: number, row: number): number {
  const high = spread(Math.floor(column / HALF)) * 2 + spread(Math.floor(row / HALF));
  return high * 2 ** STEPS + spread(column % HALF) * 2 + spread(row % HALF);
}

function cellOf({ longitude, latitude }: Position, steps: number, latitudeMax = LATITUDE_MAX): Cell {
  const count = 2 ** steps;
  const column = Math.floor(((longitude + LONGITUDE_MAX) / (2 * LONGITUDE_MAX)) * count);
  const row = Math.floor(((latitude + latitudeMax) / (2 * latitudeMax)) * count);
  return { column, row, steps };
}

interface Bounds {
  readonly west: number;
  readonly south: number;
  readonly east: number;
  readonly north: number;
}

function boundsOf({ column, row, steps }: Cell): Bounds {
  const count = 2 ** steps;
  const longitude = (at: number): number => -LONGITUDE_MAX + (at / count) * (2 * LONGITUDE_MAX);
  const latitude = (at: number): number => -LATITUDE_MAX + (at / count) * (2 * LATITUDE_MAX);
  return { west: longitude(column), south: latitude(row), east: longitude(column + 1), north: latitude(row + 1) };
}

export function scoreOf(position: Position): number {
  const { column, row } = cellOf(position, STEPS);
  return interleave(column, row);
}

/** The centre of the score's cell. */
export function positionAt(score: number): Position {
  const [high, low] = [Math.floor(score / 2 ** STEPS), score % 2 ** STEPS];
  const column = gather(high >>> 1) * HALF + gather(low >>> 1);
  const row = gather(high) * HALF + gather(low);
  const { west, south, east, north } = boundsOf({ column, row, steps: STEPS });
  const limited = (value: number, max: number): number => Math.min(max, Math.max(-max, value));
  return { longitude: limited((west + east) / 2, LONGITUDE_MAX), latitude: limited((south + north) / 2, LATITUDE_MAX) };
}

const ALPHABET = '0123456789bcdefghjkmnpqrstuvwxyz';

/** The standard geohash of 11 characters. As in Redis, the last one is always 0. */
export function geohashText(position: Position): string {
  const { column, row } = cellOf(position, STEPS, 90);
  const bits = interleave(column, row);
  let text = '';
  for (let at = 1; at <= 10; at += 1) text += ALPHABET[Math.floor(bits / 2 ** (2 * STEPS - 5 * at)) % 32] ?? '';
  return `${text}0`;
}

function latitudeDistance(from: number, to: number): number {
  return EARTH_RADIUS * Math.abs(radians(to) - radians(from));
}

/** In metres. */
export function distance(from: Position, to: Position): number {
  const v = sine((radians(to.longitude) - radians(from.longitude)) / 2);
  if (v === 0) return latitudeDistance(from.latitude, to.latitude);
  const [first, second] = [radians(from.latitude), radians(to.latitude)];
  const u = sine((second - first) / 2);
  return 2 * EARTH_RADIUS * arcsine(Math.min(1, Math.sqrt(u * u + cosine(first) * cosine(second) * v * v)));
}

/** The distance to the centre of the shape; null if the position is outside. */
export function distanceWithin(shape: Shape, position: Position): number | null {
  const { centre } = shape;
  if ('radius' in shape) {
    const metres = distance(centre, position);
    return metres <= shape.radius ? metres : null;
  }
  if (latitudeDistance(position.latitude, centre.latitude) > shape.height / 2) return null;
  const east = distance(position, { longitude: centre.longitude, latitude: position.latitude });
  return east <= shape.width / 2 ? distance(centre, position) : null;
}

function boundsAround(shape: Shape): Bounds {
  const { longitude, latitude } = shape.centre;
  const [height, width] = 'radius' in shape ? [shape.radius, shape.radius] : [shape.height / 2, shape.width / 2];
  const up = degrees(height / EARTH_RADIUS);
  const widest = latitude < 0 ? latitude - up : latitude + up;
  const aside = degrees(width / EARTH_RADIUS / cosine(radians(widest)));
  return { west: longitude - aside, south: latitude - up, east: longitude + aside, north: latitude + up };
}

/** Returns the finest grid in which a cell and its eight neighbours cover the radius. */
function stepsFor(radius: number, latitude: number): number {
  if (radius === 0) return STEPS;
  let steps = -1;
  for (let covered = radius; covered < MERCATOR_MAX; covered *= 2) steps += 1;
  // Cells are narrower near the poles.
  if (Math.abs(latitude) > 66) steps -= 1;
  if (Math.abs(latitude) > 80) steps -= 1;
  return Math.min(STEPS, Math.max(1, steps));
}

/** Centre, north, south, east, west, north-east, north-west, south-east, south-west: the order of Redis' results. */
const AROUND: readonly (readonly [east: number, north: number])[] = [
  [0, 0],
  [0, 1],
  [0, -1],
  [1, 0],
  [-1, 0],
  [1, 1],
  [-1, 1],
  [1, -1],
  [-1, -1],
];

function neighbour({ column, row, steps }: Cell, east: number, north: number): Cell {
  if (east === 0 && north === 0) return { column, row, steps };
  const count = 2 ** steps;
  return { column: (column + east + count) % count, row: (row + north + count) % count, steps };
}

/** The scores of the cells that can contain positions within the shape. */
export function rangesAround(shape: Shape): readonly ScoreRange[] {
  const wanted = boundsAround(shape);
  const radius = 'radius' in shape ? shape.radius : Math.sqrt((shape.width / 2) ** 2 + (shape.height / 2) ** 2);
  let steps = stepsFor(radius, shape.centre.latitude);
  let cell = cellOf(shape.centre, steps);
  const isCovered =
    boundsOf(neighbour(cell, 0, 1)).north >= wanted.north &&
    boundsOf(neighbour(cell, 0, -1)).south <= wanted.south &&
    boundsOf(neighbour(cell, 1, 0)).east >= wanted.east &&
    boundsOf(neighbour(cell, -1, 0)).west <= wanted.west;
  if (!isCovered && steps > 1) {
    steps -= 1;
    cell = cellOf(shape.centre, steps);
  }
  const own = boundsOf(cell);
  const isNeeded = (east: number, north: number): boolean =>
    steps < 2 ||
    !(
      (north < 0 && own.south < wanted.south) ||
      (north > 0 && own.north > wanted.north) ||
      (east < 0 && own.west < wanted.west) ||
      (east > 0 && own.east > wanted.east)
    );
  const size = 4 ** (STEPS - steps);
  const starts = AROUND.filter(([east, north]) => isNeeded(east, north)).map(([east, north]) => {
    const { column, row } = neighbour(cell, east, north);
    return interleave(column, row) * size;
  });
  // A grid with few cells has the same neighbour on both sides.
  return [...new Set(starts)].map((start) => ({ start, end: start + size }));
}

/** The option BYPOLYGON of GEOSEARCH. As in Valkey, the edges are straight lines in longitude and latitude. */
import { errorReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { CommandArguments } from '../../../storage/keyspace/commands/command.ts';
import { countAt } from './collections.ts';
import { pointAt } from './geo.ts';
import { distance } from './geohash.ts';
import type { Position } from './geohash.ts';

const TOO_FEW = errorReply('ERR GEOSEARCH BYPOLYGON must have at least 3 vertices');
const RADIANS = Math.PI / 180;
const HALF_EQUATOR_METRES = 20_100_000;

export interface Polygon {
  readonly vertices: readonly Position[];
  /** Distances are measured from here. */
  readonly centre: Position;
  /** In metres. The circle contains the polygon. */
  readonly radius: number;
}

/** The number of vertices, and then their positions. */
export function polygonAt(command: CommandArguments, at: number): Polygon | Reply {
  const count = countAt(command, at, 3, (command.length - at - 1) / 2);
  if (count === null) return TOO_FEW;
  const vertices: Position[] = [];
  for (let index = 0; index < count; index += 1) {
    const vertex = pointAt(command, at + 1 + 2 * index);
    if ('type' in vertex) return vertex;
    vertices.push(vertex);
  }
  const centre = centreOf(vertices);
  const [longitudes, latitudes] = [endsOf(vertices, 'longitude'), endsOf(vertices, 'latitude')];
  const corners = longitudes.flatMap((longitude) => latitudes.map((latitude) => distance(centre, { longitude, latitude })));
  // In a wider box, the point that is farthest from the centre needn't be a corner.
  return { vertices, centre, radius: longitudes[1] - longitudes[0] < 90 ? Math.max(...corners) + 1 : HALF_EQUATOR_METRES };
}

function endsOf(vertices: readonly Position[], axis: keyof Position): readonly [number, number] {
  const values = vertices.map((vertex) => vertex[axis]);
  return [values.reduce((left, right) => Math.min(left, right)), values.reduce((left, right) => Math.max(left, right))];
}

/** The mean of the vertices on the sphere. */
function centreOf(vertices: readonly Position[]): Position {
  let [x, y, z] = [0, 0, 0];
  for (const { longitude, latitude } of vertices) {
    x += Math.cos(latitude * RADIANS) * Math.cos(longitude * RADIANS);
    y += Math.cos(latitude * RADIANS) * Math.sin(longitude * RADIANS);
    z += Math.sin(latitude * RADIANS);
  }
  return { longitude: Math.atan2(y, x) / RADIANS, latitude: Math.atan2(z, Math.hypot(x, y)) / RADIANS };
}

/** A ray from a point inside crosses an odd number of edges. */
export function contains(vertices: readonly Position[], { longitude, latitude }: Position): boolean {
  let isInside = false;
  for (const [at, to] of vertices.entries()) {
    const from = vertices.at(at - 1) ?? to;
    if (from.latitude > latitude === to.latitude > latitude) continue;
    const share = (latitude - to.latitude) / (from.latitude - to.latitude);
    if (longitude < to.longitude + share * (from.longitude - to.longitude)) isInside = !isInside;
  }
  return isInside;
}

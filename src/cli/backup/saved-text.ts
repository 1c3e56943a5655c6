/** Describes a saved snapshot, as text or JSON. */
import { objectsWithChunks } from '../../backup/offline-spaces.ts';
import type { ReadSnapshot } from '../../backup/recovery/saved-file.ts';
import { generationText } from '../../backup/recovery/report-text.ts';

export function savedText(path: string, { origin, header, fileBytes, state }: ReadSnapshot, asJson: boolean): string {
  const { clusterId, generation, takenFrom, version, takenAtMs } = origin;
  const { index, term, configuration } = header.base;
  const takenAt = new Date(takenAtMs).toISOString();
  const { keys, dataBytes, stateHash } = state;
  const { featureLevel } = header;
  const omittedObjects = objectsWithChunks(state).length;
  if (asJson) {
    const members = configuration.members;
    const summary = { file: path, fileBytes, clusterId, generation, takenFrom, takenAt, version, index, term, featureLevel };
    return `${JSON.stringify({ ...summary, keys, dataBytes, stateHash, members, ...(omittedObjects > 0 && { omittedObjects }) }, null, 2)}\n`;
  }
  const members = configuration.members.map(({ name, id }) => `${name}=${id}`).join(', ');
  const rows = [
    ['file', `${path}, ${fileBytes} bytes, verified`],
    ['cluster', `${clusterId}, generation ${generationText(generation)}`],
    ['taken', `at ${takenAt} from ${takenFrom} (version ${version})`],
    ['log', `everything through index ${index} of term ${term}, feature level ${featureLevel}`],
    ['data', `${keys} Redis keys, ${dataBytes} bytes, state hash ${stateHash}`],
    ...(omittedObjects > 0 ? [['omitted', `the content of ${omittedObjects} S3 objects`]] : []),
    ...(state.spaces.view('etcd').bytes > 0 ? [['etcd', 'included, but `kubectl quorate restore` loads only Redis keys']] : []),
    ['members', members],
  ];
  return rows.map(([name = '', value = '']) => `${name.padEnd(8)} ${value}\n`).join('');
}

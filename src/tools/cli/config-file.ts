/** The configuration file of a member. */
import { parseNodeConfig } from '../../member/settings/node-config.ts';
import type { NodeConfig } from '../../member/settings/node-config.ts';
import type { Clock } from '../../base/clock.ts';
import { UsageError } from '../../system/command.ts';
import { readTextFile } from '../../system/text-file.ts';

const PEERS_REUSE_MS = 200;

/**
 * `peers` follows the file, so that members can be added without a restart. The other settings are read once.
 * @throws UsageError if the file is unreadable or invalid at the start
 */
export function configFromFile(file: string, clock: Clock): NodeConfig {
  let text = readText(file);
  const first = parseNodeConfig(text);
  if (!first.ok) throw new UsageError(`invalid configuration in ${file}:\n${first.reason}`);
  let { peers } = first.value;
  let readAtMs = clock.monotonicMs();
  const readAgain = (): void => {
    const before = text;
    try {
      text = readText(file);
    } catch (error) {
      // The file may be missing or invalid while someone edits it. The last list stays in use.
      if (!(error instanceof UsageError)) throw error;
    }
    const changed = text === before ? null : parseNodeConfig(text);
    if (changed?.ok) ({ peers } = changed.value);
    readAtMs = clock.monotonicMs();
  };
  return {
    ...first.value,
    get peers() {
      if (clock.monotonicMs() - readAtMs >= PEERS_REUSE_MS) readAgain();
      return peers;
    },
  };
}

function readText(file: string): string {
  try {
    return readTextFile(file);
  } catch (error) {
    throw new UsageError(`failed to read the configuration file ${file}: ${String(error).replace(/^Error: /, '')}`, {
      cause: error,
    });
  }
}

/** For the plugin's commands: loads the Kubernetes client only when one of them runs, because it takes time and memory. */
import type { CommandContext } from '../system/command.ts';
import type { Access, AccessOptions } from './access.ts';

/** See access.ts. */
export async function withAccess(
  options: AccessOptions,
  context: CommandContext,
  act: (access: Access) => Promise<void>,
): Promise<void> {
  const access = await import('./access.ts');
  return access.withAccess(options, context, act);
}

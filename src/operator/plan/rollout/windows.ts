/** Healthy members only restart within one of `spec.maintenanceWindows`. */
import type { StorageClusterSpec } from '../../../api/storage-cluster.ts';
import { gate, proposal } from '../proposal.ts';
import type { Gate, Proposal } from '../proposal.ts';
import { nextTimeMs } from '../backups/schedule.ts';

const MINUTE_MS = 60_000;

/** Null while a window is open, and without windows. A mistake in one opens none. @param names the members that would restart */
export function windowGate({ maintenanceWindows = [] }: StorageClusterSpec, names: string, nowMs: number): Gate | null {
  let opensMs = Infinity;
  for (const [at, window] of maintenanceWindows.entries()) {
    const start = nextTimeMs(window, nowMs - window.durationMinutes * MINUTE_MS, `spec.maintenanceWindows[${at}]`);
    if (!start.ok) return gate('ValidWindows', null, `No maintenance window opens: ${start.reason}.`, 'Correct the window.');
    opensMs = Math.min(opensMs, start.value);
  }
  if (maintenanceWindows.length === 0 || opensMs <= nowMs) return null;
  const time = new Date(opensMs).toISOString().replace('.000', '');
  const message = `${names} will restart with the new version or template in the next maintenance window, which opens at ${time}.`;
  return gate('MaintenanceWindow', null, message, 'Wait, or remove spec.maintenanceWindows to restart them now.');
}

/** Reports a mistake before an update has to wait for it. */
export function planWindows(spec: StorageClusterSpec, nowMs: number): Proposal {
  const closed = windowGate(spec, '', nowMs);
  return proposal({ blockedBy: closed?.gate === 'ValidWindows' ? [closed] : [] });
}

/** The messages with which Sentinel reports a change. Clients listen for different ones, so a failover sends all that they use. */
import type { Address } from '../../../base/address-book.ts';
import type { Instance, SentinelView } from './view.ts';

export interface SentinelEvent {
  readonly channel: string;
  /** @param shown returns `host port` for a client */
  readonly text: (masterName: string, shown: (address: Address) => string) => string;
}

export function eventsBetween(before: SentinelView, now: SentinelView): readonly SentinelEvent[] {
  const aboutMaster = (channel: string, { asMaster }: Instance): SentinelEvent => ({
    channel,
    text: (name, shown) => `master ${name} ${shown(asMaster)}`,
  });
  const about = (channel: string, role: 'slave' | 'sentinel', { id, asReplica, asSentinel }: Instance): SentinelEvent => ({
    channel,
    text: (name, shown) => {
      const own = role === 'slave' ? `${shown(asReplica).replace(' ', ':')} ${shown(asReplica)}` : `${id} ${shown(asSentinel)}`;
      return `${role} ${own} @ ${name} ${shown(now.master.asMaster)}`;
    },
  });
  const events: SentinelEvent[] = [];
  const hasSwitched = before.master.id !== now.master.id;
  if (hasSwitched) {
    events.push(aboutMaster('+failover-end', before.master), {
      channel: '+switch-master',
      text: (name, shown) => `${name} ${shown(before.master.asMaster)} ${shown(now.master.asMaster)}`,
    });
  } else if (before.isMasterDown !== now.isMasterDown) {
    const sign = now.isMasterDown ? '+' : '-';
    events.push(aboutMaster(`${sign}sdown`, now.master), aboutMaster(`${sign}odown`, now.master));
  }
  for (const replica of now.replicas) {
    const earlier = hasSwitched ? undefined : before.replicas.find(({ id }) => id === replica.id);
    if (!earlier) events.push(about('+slave', 'slave', replica));
    if (replica.isUp !== (earlier?.isUp ?? true)) events.push(about(replica.isUp ? '-sdown' : '+sdown', 'slave', replica));
  }
  const isIn = ({ voters }: SentinelView, { id }: Instance): boolean => voters.some((voter) => voter.id === id);
  for (const removed of before.replicas) if (!isIn(now, removed)) events.push(about('+sdown', 'slave', removed));
  for (const added of now.voters) if (!isIn(before, added) && !added.isSelf) events.push(about('+sentinel', 'sentinel', added));
  return events;
}

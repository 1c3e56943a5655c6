/** All replication protocols by name. Only this file lists them. */
import type { Protocol } from './core.ts';
import type { ProtocolName } from '../../base/protocol-name.ts';
import { MULTI_PAXOS } from './multi-paxos/multi-paxos.ts';
import { PRIMARY_REPLICA } from './primary-replica/primary-replica.ts';
import { RAFT } from './raft/raft.ts';
import { THREE_PHASE_COMMIT } from './three-phase-commit/three-phase-commit.ts';

export const PROTOCOLS: Readonly<Record<ProtocolName, Protocol>> = {
  Raft: RAFT,
  MultiPaxos: MULTI_PAXOS,
  ThreePhaseCommit: THREE_PHASE_COMMIT,
  PrimaryReplica: PRIMARY_REPLICA,
};

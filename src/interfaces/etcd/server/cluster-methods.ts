/** The supported parts of the Cluster, Maintenance and Auth services. The operator manages members, users and backups. */
import type { Member } from '../../../replication/consensus/core.ts';
import * as api from '../messages/messages.ts';
import type { Draft } from '../messages/schema.ts';
import { CODES, EtcdError, NO_LEADER } from '../store/errors.ts';
import { ALL_KEYS } from '../store/key-range.ts';
import type { NodeConfig } from '../../../member/settings/node-config.ts';
import type { Access } from './access.ts';
import { memberNumber } from './backend.ts';
import type { Backend } from './backend.ts';
import { finishCompaction } from './data-methods.ts';
import { method } from './method.ts';
import type { Method } from './method.ts';

/** The version that we report. Kubernetes requests watch progress only from etcd 3.5.13 and later. */
export const COMPATIBLE_ETCD_VERSION = '3.6.0';

const NO_MANUAL_ALARMS = new EtcdError(CODES.unimplemented, 'quorate: alarms cannot be activated manually');

export function clusterMethods(backend: Backend, access: Access): Method[] {
  const { node, spaces } = backend;
  return [
    method({
      grpcPath: 'Cluster/MemberList',
      jsonPaths: ['cluster/member/list'],
      request: api.MemberListRequest,
      response: api.MemberListResponse,
      // Patroni calls this before it authenticates. Member names aren't secret: /status shows them too.
      isAnonymous: true,
      async handle({ linearizable }, call) {
        if (linearizable && call.client.user !== '') await backend.read(call, false, () => null);
        if (spaces.members.length === 0) throw NO_LEADER;
        const members = spaces.members.map((member) => describeMember(node.config, member, call.client.isTls));
        call.send({ header: backend.header(0), members });
      },
    }),
    method({
      grpcPath: 'Maintenance/Status',
      jsonPaths: ['maintenance/status'],
      request: api.Empty,
      response: api.StatusResponse,
      async handle(_request, call) {
        const { store } = backend;
        if (!store || !node.serving) throw NO_LEADER;
        const { status, appliedIndex, state } = node.serving.replica;
        const { bytes } = store.space;
        call.send({
          header: backend.header(store.revision),
          version: COMPATIBLE_ETCD_VERSION,
          dbSize: bytes,
          dbSizeInUse: bytes,
          dbSizeQuota: Math.max(0, node.capacity.limitOf(state) - (state.dataBytes - state.evictableBytes - bytes)),
          leader: status.leader ? memberNumber(status.leader.id) : 0n,
          raftIndex: status.commitIndex,
          raftTerm: status.term,
          raftAppliedIndex: appliedIndex,
          isLearner: spaces.members.some(({ id, role }) => id === status.id && role === 'learner'),
          errors: [...(status.leader ? [] : [NO_LEADER.message]), ...(backend.isFull ? ['alarm:NOSPACE'] : [])],
        });
      },
    }),
    method({
      grpcPath: 'Maintenance/Alarm',
      jsonPaths: ['maintenance/alarm'],
      request: api.AlarmRequest,
      response: api.AlarmResponse,
      // NOSPACE clears itself when there is space again, so DEACTIVATE has nothing to do.
      async handle({ action, alarm }, call) {
        if (action === api.ALARM_ACTION.ACTIVATE) throw NO_MANUAL_ALARMS;
        await backend.read(call, false, ({ revision }) => {
          const header = backend.header(revision);
          const isListed = backend.isFull && action === api.ALARM_ACTION.GET && alarm !== api.ALARM_TYPE.CORRUPT;
          call.send({ header, alarms: isListed ? [{ memberId: header.memberId, alarm: api.ALARM_TYPE.NOSPACE }] : [] });
        });
      },
    }),
    method({
      grpcPath: 'Maintenance/Defragment',
      jsonPaths: ['maintenance/defragment'],
      request: api.Empty,
      response: api.EmptyResponse,
      async handle(_request, call) {
        access.check(call.client.user, 'del', ALL_KEYS);
        call.send({ header: backend.header(await finishCompaction(backend, call)) });
      },
    }),
    method({
      grpcPath: 'Auth/Authenticate',
      jsonPaths: ['auth/authenticate'],
      request: api.AuthenticateRequest,
      response: api.AuthenticateResponse,
      isAnonymous: true,
      async handle({ name, password }, call) {
        const token = access.authenticate(name, password);
        call.client.trust();
        call.send({ header: backend.header(backend.store?.revision ?? 0), token });
      },
    }),
    method({
      grpcPath: 'Auth/AuthStatus',
      jsonPaths: ['auth/status'],
      request: api.Empty,
      response: api.AuthStatusResponse,
      handle: async (_request, call) =>
        call.send({ header: backend.header(backend.store?.revision ?? 0), enabled: access.isEnabled }),
    }),
  ];
}

/** Clients connect to these addresses, so they get the scheme that they are already using. */
function describeMember(
  { peers, peerPort, etcdPort }: NodeConfig,
  { id, name, role }: Member,
  isTls: boolean,
): Draft<api.Member> {
  const peer =
    typeof peers === 'string'
      ? { host: peers.replaceAll('{name}', name), port: peerPort, etcdPort }
      : peers.find((each) => each.name === name);
  const described = { id: memberNumber(id), name, isLearner: role === 'learner' };
  if (!peer) return described;
  const host = peer.host.includes(':') ? `[${peer.host}]` : peer.host;
  const clientUrl = `${isTls ? 'https' : 'http'}://${host}:${peer.etcdPort ?? etcdPort ?? 0}`;
  return { ...described, peerUrls: [`quorate://${host}:${peer.port}`], clientUrls: [clientUrl] };
}

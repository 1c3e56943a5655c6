/** The messages of the etcd v3 API (api/etcdserverpb/rpc.proto and api/mvccpb/kv.proto in etcd 3.6). */
import { bytes, choice, flag, integer, message, optional, repeated, signedId, text, unsignedId } from './schema.ts';
import type { MessageOf, MessageType } from './schema.ts';

export const EVENT_TYPE = { PUT: 0, DELETE: 1 };
export const SORT_ORDER = { NONE: 0, ASCEND: 1, DESCEND: 2 };
export const SORT_TARGET = { KEY: 0, VERSION: 1, CREATE: 2, MOD: 3, VALUE: 4 };
export const COMPARE_RESULT = { EQUAL: 0, GREATER: 1, LESS: 2, NOT_EQUAL: 3 };
export const COMPARE_TARGET = { VERSION: 0, CREATE: 1, MOD: 2, VALUE: 3, LEASE: 4 };
export const WATCH_FILTER = { NOPUT: 0, NODELETE: 1 };
export const ALARM_ACTION = { GET: 0, ACTIVATE: 1, DEACTIVATE: 2 };
export const ALARM_TYPE = { NONE: 0, NOSPACE: 1, CORRUPT: 2 };

export const Empty = message({});
const header = optional(1, () => Header);

export const Header = message({ clusterId: unsignedId(1), memberId: unsignedId(2), revision: integer(3), raftTerm: integer(4) });
export type Header = MessageOf<typeof Header>;

export const KeyValue = message({
  key: bytes(1),
  createRevision: integer(2),
  modRevision: integer(3),
  version: integer(4),
  value: bytes(5),
  lease: signedId(6),
});
export type KeyValue = MessageOf<typeof KeyValue>;

export const Event = message({
  type: choice(1, EVENT_TYPE),
  kv: optional(2, () => KeyValue),
  prevKv: optional(3, () => KeyValue),
});
export type Event = MessageOf<typeof Event>;

export const RangeRequest = message({
  key: bytes(1),
  rangeEnd: bytes(2),
  limit: integer(3),
  revision: integer(4),
  sortOrder: choice(5, SORT_ORDER),
  sortTarget: choice(6, SORT_TARGET),
  serializable: flag(7),
  keysOnly: flag(8),
  countOnly: flag(9),
  minModRevision: integer(10),
  maxModRevision: integer(11),
  minCreateRevision: integer(12),
  maxCreateRevision: integer(13),
});
export type RangeRequest = MessageOf<typeof RangeRequest>;

export const RangeResponse = message({ header, kvs: repeated(optional(2, () => KeyValue)), more: flag(3), count: integer(4) });
export type RangeResponse = MessageOf<typeof RangeResponse>;

export const PutRequest = message({
  key: bytes(1),
  value: bytes(2),
  lease: signedId(3),
  prevKv: flag(4),
  ignoreValue: flag(5),
  ignoreLease: flag(6),
});
export type PutRequest = MessageOf<typeof PutRequest>;

export const PutResponse = message({ header, prevKv: optional(2, () => KeyValue) });
export type PutResponse = MessageOf<typeof PutResponse>;

export const DeleteRangeRequest = message({ key: bytes(1), rangeEnd: bytes(2), prevKv: flag(3) });
export type DeleteRangeRequest = MessageOf<typeof DeleteRangeRequest>;

export const DeleteRangeResponse = message({ header, deleted: integer(2), prevKvs: repeated(optional(3, () => KeyValue)) });
export type DeleteRangeResponse = MessageOf<typeof DeleteRangeResponse>;

export const Compare = message({
  result: choice(1, COMPARE_RESULT),
  target: choice(2, COMPARE_TARGET),
  key: bytes(3),
  version: integer(4),
  createRevision: integer(5),
  modRevision: integer(6),
  value: bytes(7),
  lease: signedId(8),
  rangeEnd: bytes(64),
});
export type Compare = MessageOf<typeof Compare>;

export interface RequestOp {
  readonly requestRange: RangeRequest | null;
  readonly requestPut: PutRequest | null;
  readonly requestDeleteRange: DeleteRangeRequest | null;
  readonly requestTxn: TxnRequest | null;
}
export const RequestOp: MessageType<RequestOp> = message<RequestOp>({
  requestRange: optional(1, () => RangeRequest),
  requestPut: optional(2, () => PutRequest),
  requestDeleteRange: optional(3, () => DeleteRangeRequest),
  requestTxn: optional(4, () => TxnRequest),
});

export interface TxnRequest {
  readonly compare: readonly Compare[];
  readonly success: readonly RequestOp[];
  readonly failure: readonly RequestOp[];
}
export const TxnRequest: MessageType<TxnRequest> = message<TxnRequest>({
  compare: repeated(optional(1, () => Compare)),
  success: repeated(optional(2, () => RequestOp)),
  failure: repeated(optional(3, () => RequestOp)),
});

export interface ResponseOp {
  readonly responseRange: RangeResponse | null;
  readonly responsePut: PutResponse | null;
  readonly responseDeleteRange: DeleteRangeResponse | null;
  readonly responseTxn: TxnResponse | null;
}
export const ResponseOp: MessageType<ResponseOp> = message<ResponseOp>({
  responseRange: optional(1, () => RangeResponse),
  responsePut: optional(2, () => PutResponse),
  responseDeleteRange: optional(3, () => DeleteRangeResponse),
  responseTxn: optional(4, () => TxnResponse),
});

export interface TxnResponse {
  readonly header: Header | null;
  readonly succeeded: boolean;
  readonly responses: readonly ResponseOp[];
}
export const TxnResponse: MessageType<TxnResponse> = message<TxnResponse>({
  header,
  succeeded: flag(2),
  responses: repeated(optional(3, () => ResponseOp)),
});

export const CompactionRequest = message({ revision: integer(1), physical: flag(2) });

export const WatchCreateRequest = message({
  key: bytes(1),
  rangeEnd: bytes(2),
  startRevision: integer(3),
  progressNotify: flag(4),
  filters: repeated(choice(5, WATCH_FILTER)),
  prevKv: flag(6),
  watchId: signedId(7),
  fragment: flag(8),
});
export type WatchCreateRequest = MessageOf<typeof WatchCreateRequest>;

export const WatchCancelRequest = message({ watchId: signedId(1) });

export const WatchRequest = message({
  createRequest: optional(1, () => WatchCreateRequest),
  cancelRequest: optional(2, () => WatchCancelRequest),
  progressRequest: optional(3, () => Empty),
});
export type WatchRequest = MessageOf<typeof WatchRequest>;

export const WatchResponse = message({
  header,
  watchId: signedId(2),
  created: flag(3),
  canceled: flag(4),
  compactRevision: integer(5),
  cancelReason: text(6),
  fragment: flag(7),
  events: repeated(optional(11, () => Event)),
});
export type WatchResponse = MessageOf<typeof WatchResponse>;

export const LeaseGrantRequest = message({ ttl: integer(1, 'TTL'), id: signedId(2, 'ID') });
export type LeaseGrantRequest = MessageOf<typeof LeaseGrantRequest>;

export const LeaseId = message({ id: signedId(1, 'ID') });

export const LeaseResponse = message({ header, id: signedId(2, 'ID'), ttl: integer(3, 'TTL') });
export type LeaseResponse = MessageOf<typeof LeaseResponse>;

export const LeaseTimeToLiveRequest = message({ id: signedId(1, 'ID'), keys: flag(2) });

export const LeaseTimeToLiveResponse = message({
  header,
  id: signedId(2, 'ID'),
  ttl: integer(3, 'TTL'),
  grantedTtl: integer(4, 'grantedTTL'),
  keys: repeated(bytes(5)),
});

export const LeaseLeasesResponse = message({ header, leases: repeated(optional(2, () => LeaseId)) });

export const Member = message({
  id: unsignedId(1, 'ID'),
  name: text(2),
  peerUrls: repeated(text(3, 'peerURLs')),
  clientUrls: repeated(text(4, 'clientURLs')),
  isLearner: flag(5, 'isLearner'),
});
export type Member = MessageOf<typeof Member>;

export const MemberListRequest = message({ linearizable: flag(1) });

export const MemberListResponse = message({ header, members: repeated(optional(2, () => Member)) });

export const AlarmRequest = message({
  action: choice(1, ALARM_ACTION),
  memberId: unsignedId(2, 'memberID'),
  alarm: choice(3, ALARM_TYPE),
});

export const AlarmMember = message({ memberId: unsignedId(1, 'memberID'), alarm: choice(2, ALARM_TYPE) });

export const AlarmResponse = message({ header, alarms: repeated(optional(2, () => AlarmMember)) });

export const StatusResponse = message({
  header,
  version: text(2),
  dbSize: integer(3, 'dbSize'),
  leader: unsignedId(4),
  raftIndex: integer(5, 'raftIndex'),
  raftTerm: integer(6, 'raftTerm'),
  raftAppliedIndex: integer(7, 'raftAppliedIndex'),
  errors: repeated(text(8)),
  dbSizeInUse: integer(9, 'dbSizeInUse'),
  isLearner: flag(10, 'isLearner'),
  dbSizeQuota: integer(12, 'dbSizeQuota'),
});

export const SnapshotResponse = message({ header, remainingBytes: integer(2), blob: bytes(3) });
export type SnapshotResponse = MessageOf<typeof SnapshotResponse>;

export const AuthenticateRequest = message({ name: text(1), password: text(2) });

export const AuthenticateResponse = message({ header, token: text(2) });

export const AuthStatusResponse = message({ header, enabled: flag(2) });

export const EmptyResponse = message({ header });

/**
 * Membership configurations: their encoding in the log, and the result of a change. Each change adds, promotes or removes one
 * member (thesis §4.1).
 */
import { ByteReader, ByteWriter, MalformedBytesError } from '../../base/bytes.ts';
import { parseMemberId } from '../../base/ids.ts';
import type { MemberId } from '../../base/ids.ts';
import { PROTOCOL_NAMES } from '../../base/protocol-name.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { MEMBERS_MAX, REMOVALS_MAX } from './core.ts';
import type { Configuration, ConfigurationChange, Member, ProtocolChoice, RefusalReason, Removal } from './core.ts';

export const EMPTY_CONFIGURATION: Configuration = { index: 0, members: [], removed: [] };

export function findMember(configuration: Configuration, id: MemberId): Member | null {
  return configuration.members.find((member) => member.id === id) ?? null;
}

export function findRemoval(configuration: Configuration, id: MemberId): Removal | null {
  return configuration.removed.find((removal) => removal.id === id) ?? null;
}

/**
 * Applies `change` to `configuration` and returns the result, which is logged at `index`. Rejects invalid changes. The caller
 * checks whether a member has caught up.
 */
export function changeConfiguration(
  configuration: Configuration,
  change: ConfigurationChange,
  index: number,
): Result<Configuration, RefusalReason> {
  const { members, removed } = configuration;
  switch (change.type) {
    case 'add-learner': {
      if (findRemoval(configuration, change.id)) return refuse('id-was-removed');
      if (findMember(configuration, change.id)) return refuse('already-member');
      if (members.some((member) => member.name === change.name)) return refuse('name-in-use');
      if (members.length >= MEMBERS_MAX) return refuse('too-many-members');
      return succeed({ ...configuration, index, members: [...members, { id: change.id, name: change.name, role: 'learner' }] });
    }
    case 'promote': {
      const member = findMember(configuration, change.id);
      if (!member) return refuse('unknown-member');
      if (member.role === 'voter') return refuse('already-member');
      const promoted = members.map((each): Member => (each.id === change.id ? { ...each, role: 'voter' } : each));
      return succeed({ ...configuration, index, members: promoted });
    }
    case 'remove': {
      const member = findMember(configuration, change.id);
      if (!member) return refuse('unknown-member');
      const rest = members.filter((each) => each.id !== change.id);
      if (!rest.some((each) => each.role === 'voter')) return refuse('last-voter');
      const ids = [...removed, { id: change.id, index }].slice(-REMOVALS_MAX);
      return succeed({ ...configuration, index, members: rest, removed: ids });
    }
    case 'switch-protocol':
      return succeed({ ...configuration, index, protocol: { name: change.protocol, since: index } });
  }
}

/** Version 2 also contains the protocol. It is only written if there is one. */
const FORMAT_VERSION = 1;
const FORMAT_WITH_PROTOCOL = 2;

export function writeConfiguration(writer: ByteWriter, configuration: Configuration): void {
  const { protocol } = configuration;
  writer
    .uint8(protocol ? FORMAT_WITH_PROTOCOL : FORMAT_VERSION)
    .uint53(configuration.index)
    .uint16(configuration.members.length);
  for (const { id, name, role } of configuration.members)
    writer
      .text(id)
      .text(name)
      .boolean(role === 'voter');
  writer.uint16(configuration.removed.length);
  for (const { id, index } of configuration.removed) writer.text(id).uint53(index);
  if (protocol) writer.text(protocol.name).uint53(protocol.since);
}

/** @throws MalformedBytesError */
export function readConfiguration(reader: ByteReader): Configuration {
  const version = reader.uint8();
  if (version !== FORMAT_VERSION && version !== FORMAT_WITH_PROTOCOL)
    throw new MalformedBytesError(`unsupported configuration format ${version}`);
  const index = reader.uint53();
  const members: Member[] = [];
  const memberCount = reader.uint16();
  for (let position = 0; position < memberCount; position += 1) {
    const id = readId(reader);
    const name = reader.text();
    members.push({ id, name, role: reader.boolean() ? 'voter' : 'learner' });
  }
  const removed: Removal[] = [];
  const removedCount = reader.uint16();
  for (let position = 0; position < removedCount; position += 1) removed.push({ id: readId(reader), index: reader.uint53() });
  return { index, members, removed, ...(version === FORMAT_WITH_PROTOCOL && { protocol: readProtocol(reader) }) };
}

function readProtocol(reader: ByteReader): ProtocolChoice {
  const text = reader.text();
  const name = PROTOCOL_NAMES.find((each) => each === text);
  if (!name) throw new MalformedBytesError('unsupported replication protocol');
  return { name, since: reader.uint53() };
}

function readId(reader: ByteReader): MemberId {
  const text = reader.text();
  const id = parseMemberId(text);
  if (!id) throw new MalformedBytesError(`"${text.slice(0, 32)}" is not a member id`);
  return id;
}

export function encodeConfiguration(configuration: Configuration): Buffer {
  const writer = new ByteWriter();
  writeConfiguration(writer, configuration);
  return writer.toBuffer();
}

/** @throws MalformedBytesError */
export function decodeConfiguration(bytes: Uint8Array): Configuration {
  const reader = new ByteReader(bytes);
  const configuration = readConfiguration(reader);
  reader.end();
  return configuration;
}

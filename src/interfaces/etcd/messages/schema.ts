/** Describes Protocol Buffers messages for protobuf.ts and json.ts (docs/maintainers/decisions.md, decision 22). */

export type Kind =
  | { readonly type: 'bytes' | 'string' | 'bool' }
  /** An int64 as a number. Values beyond 2^53 become the nearest safe integer, which no revision, count or limit reaches. */
  | { readonly type: 'integer' }
  /** An int64 or uint64 that must stay exact. */
  | { readonly type: 'id'; readonly isSigned: boolean }
  | { readonly type: 'enum'; readonly names: readonly string[] }
  | { readonly type: 'message'; readonly of: () => MessageType<object> };

export interface Field<Value> {
  readonly number: number;
  readonly kind: Kind;
  readonly isRepeated: boolean;
  /** The value of a missing field. */
  readonly empty: Value;
  /** The name in the .proto file, if it isn't our name in snake case. */
  readonly protoName?: string | undefined;
}

export interface NamedField extends Field<unknown> {
  readonly name: string;
  readonly protoName: string;
}

export interface MessageType<Message extends object> {
  /** Ordered by number. */
  readonly fields: readonly NamedField[];
  readonly byNumber: readonly (NamedField | undefined)[];
  readonly empty: Message;
}

export type MessageOf<Type> = Type extends MessageType<infer Message> ? Message : never;

/** A message to send, in which any field may be left out. */
export type Draft<Message> = Message extends Buffer | bigint | number | string | boolean | null
  ? Message
  : Message extends readonly (infer Item)[]
    ? readonly Draft<Item>[]
    : { readonly [Name in keyof Message]?: Draft<Message[Name]> | undefined };

/** Messages may be nested this deeply, which allows about 60 levels of transactions. */
export const DEPTH_MAX = 128;

export const NO_BYTES: Buffer = Buffer.alloc(0);

const field = <Value>(number: number, kind: Kind, empty: Value, protoName?: string): Field<Value> => ({
  number,
  kind,
  isRepeated: false,
  empty,
  protoName,
});

export const bytes = (number: number) => field(number, { type: 'bytes' }, NO_BYTES);
export const text = (number: number, protoName?: string) => field<string>(number, { type: 'string' }, '', protoName);
export const flag = (number: number, protoName?: string) => field<boolean>(number, { type: 'bool' }, false, protoName);
export const integer = (number: number, protoName?: string) => field<number>(number, { type: 'integer' }, 0, protoName);
export const signedId = (number: number, protoName?: string) =>
  field<bigint>(number, { type: 'id', isSigned: true }, 0n, protoName);
export const unsignedId = (number: number, protoName?: string) =>
  field<bigint>(number, { type: 'id', isSigned: false }, 0n, protoName);

/** @param values numbered from 0 */
export const choice = (number: number, values: Readonly<Record<string, number>>) =>
  field<number>(number, { type: 'enum', names: Object.keys(values) }, 0);

/** @param of a function, because transactions can be nested */
export const optional = <Message extends object>(number: number, of: () => MessageType<Message>) =>
  field<Message | null>(number, { type: 'message', of }, null);

export const repeated = <Value>(item: Field<Value>): Field<readonly NonNullable<Value>[]> => ({
  ...item,
  isRepeated: true,
  empty: [],
});

export function message<Message extends object>(described: {
  readonly [Name in keyof Message]: Field<Message[Name]>;
}): MessageType<Readonly<Message>> {
  const fields = Object.entries<Field<unknown>>(described)
    .map(([name, each]) => ({ ...each, name, protoName: each.protoName ?? name.replace(/[A-Z]/g, '_$&').toLowerCase() }))
    .sort((left, right) => left.number - right.number);
  const byNumber: (NamedField | undefined)[] = [];
  for (const each of fields) byNumber[each.number] = each;
  return { fields, byNumber, empty: Object.fromEntries(fields.map(({ name, empty }) => [name, empty])) as Message };
}

export function safeInteger(value: bigint): number {
  return Math.max(Number.MIN_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, Number(value)));
}

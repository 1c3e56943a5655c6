/**
 * The part of pino's interface that the code uses: fields first, then a constant message for people. Tools and tests match the
 * field `event`, which is stable, and never the message.
 */
export interface StructuredLog<Event extends string> {
  debug(fields: EventFields<Event>, message: string): void;
  info(fields: EventFields<Event>, message: string): void;
  warn(fields: EventFields<Event>, message: string): void;
  error(fields: EventFields<Event>, message: string): void;
}

export interface EventFields<Event extends string> {
  readonly event: Event;
  readonly [field: string]: unknown;
}

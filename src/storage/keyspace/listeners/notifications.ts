/** The setting `notify-keyspace-events`: which changes of keys are published, and on which channels. */

/** As in Redis: generic, string, list, set, hash, sorted set, expired, evicted, stream, JSON, key miss (never occurs here), new key. */
export type EventClass = 'g' | '$' | 'l' | 's' | 'h' | 'z' | 'x' | 'e' | 't' | 'd' | 'm' | 'n';

/** `A` enables all of these. */
const ALL = ['g', '$', 'l', 's', 'h', 'z', 'x', 'e', 't', 'd'];
const FLAGS = [...ALL, 'K', 'E', 'm', 'n'];

export class NotifiedEvents {
  static readonly none = new NotifiedEvents('');
  /** The flags as Redis shows them. */
  readonly text: string;
  readonly onKeyChannels: boolean;
  readonly onEventChannels: boolean;
  readonly #classes: ReadonlySet<string>;

  private constructor(flags: string) {
    this.#classes = new Set((flags.includes('A') ? ALL : []).concat(flags.split('')));
    this.onKeyChannels = this.#classes.has('K');
    this.onEventChannels = this.#classes.has('E');
    const isAll = ALL.every((flag) => this.#classes.has(flag));
    const rest = FLAGS.filter((flag) => this.#classes.has(flag) && !(isAll && ALL.includes(flag)));
    this.text = `${isAll ? 'A' : ''}${rest.join('')}`;
  }

  /** Null if a flag is unknown. */
  static parse(flags: string): NotifiedEvents | null {
    return flags.split('').every((flag) => flag === 'A' || FLAGS.includes(flag)) ? new NotifiedEvents(flags) : null;
  }

  includes(eventClass: EventClass): boolean {
    return (this.onKeyChannels || this.onEventChannels) && this.#classes.has(eventClass);
  }
}

import type { ArchivedEntry } from './archive.ts';
import { Playback } from './playback.ts';
import type { Span } from './timeline.ts';

/** Reads the log as a restore does, but applies nothing. */
export class LogSurvey extends Playback {
  /** The segments from which a restore applies entries. */
  readonly used: Span[] = [];

  protected async applyEntries({ length }: readonly ArchivedEntry[], span: Span): Promise<void> {
    this.index += length;
    if (length > 0) this.used.push(span);
  }
}

/** What a member knows about its damaged pages (rule S32). It outlasts opening the data again, and a file keeps it for the next process. */
import { z } from 'zod';
import type { Disk } from '../../replication/log/disk.ts';
import { NO_PAGE, PAGE_BYTES } from '../../storage/pages/layout.ts';
import type { Reference } from '../../storage/pages/layout.ts';
import type { PageDamagedError } from '../../storage/pages/page-file.ts';
import { describeGap, withoutKey } from '../../storage/keyspace/content/walk.ts';
import type { ContentGap } from '../../storage/keyspace/content/walk.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import type { Log } from '../status/log.ts';
import { NoteFile } from './note-file.ts';
import { contentParts } from '../../storage/keyspace/content/parts.ts';

const FILE = 'pages-damaged';
const PAGES_MAX = 64;
const SHOWN_PAGES_MAX = 3;

const damagedPage = z.object({
  ...{ number: z.int().min(1), stamp: z.int(), reason: z.string() },
  /** What it holds; null until a walk has come by. */
  content: z.string().nullable(),
  /** The disk has what was written, but that is wrong. */
  isFlawed: z.boolean(),
});
type DamagedPage = Readonly<z.output<typeof damagedPage>>;

export class Damage {
  /** Since the start of the process. */
  foundCount = 0;
  /** The entry that needs a damaged page; null if none has. */
  stoppedAtIndex: number | null = null;
  /** On the monotonic clock: when the pages were last rebuilt from the log, and when the last repair failed. */
  rebuiltAtMs = -Infinity;
  failedAtMs = -Infinity;
  isRepairing = false;
  /** The file is too short, or the roots of all keys and rows are damaged. */
  #missingPage = NO_PAGE;
  readonly #pages = new Map<number, DamagedPage>();
  readonly #file: NoteFile<DamagedPage[]>;
  readonly #log: Log;
  #savedText = '[]';

  constructor(disk: Disk, log: Log) {
    this.#file = new NoteFile(disk, FILE, damagedPage.array(), log);
    this.#log = log;
  }

  get pages(): readonly DamagedPage[] {
    return [...this.#pages.values()];
  }

  get isKnown(): boolean {
    return this.#pages.size > 0;
  }

  get arePagesMissing(): boolean {
    return this.#pages.has(this.#missingPage);
  }

  /** Null if no page is known to be damaged. */
  get text(): string | null {
    if (!this.isKnown) return null;
    if (this.arePagesMissing) return 'the file of pages is missing, incomplete or outdated';
    const shown = this.pages.map(
      ({ number, reason, content }) =>
        `page ${number} is damaged: ${reason}${content === null ? '' : ` (it holds ${withoutKey(content)})`}`,
    );
    return [...shown.slice(0, SHOWN_PAGES_MAX), ...(shown.length > SHOWN_PAGES_MAX ? ['and further pages'] : [])].join('; ');
  }

  /** Call this before the state applies an entry. @param isCheckpoint otherwise all its pages are new */
  async onOpened({ pages, offlineKeyspace }: StateMachine, isCheckpoint: boolean): Promise<void> {
    const saved = (await this.#file.read()) ?? [];
    this.#savedText = JSON.stringify(saved);
    for (const page of saved) if (!this.#pages.has(page.number)) this.#pages.set(page.number, page);
    // Those without a stamp stand for a short file, which is checked below.
    for (const { number, stamp } of this.pages) if (!isCheckpoint || stamp === 0) this.#pages.delete(number);
    this.#missingPage = NO_PAGE;
    await this.recheck(pages);
    for (const page of this.pages) this.#logContent(page);
    if (!isCheckpoint) return;
    const roots = contentParts(offlineKeyspace).flatMap(({ kind, tree }) =>
      kind === 'keys' || kind === 'rows'
        ? ('trees' in tree ? tree.trees : [tree]).filter(({ size }) => size > 0).map(({ root }) => root)
        : [],
    );
    const reasons = await Promise.all(roots.map((root) => pages.store.background.probe(root)));
    const [[root], [reason]] = [roots, reasons];
    if (root && reason && !reasons.includes(null)) pages.cache.onDamage((this.#missingPage = root.number), root.stamp, reason);
    else if (root && pages.store.fileBytes < pages.ownEnd * PAGE_BYTES)
      this.#add({
        number: (this.#missingPage = pages.ownEnd - 1),
        stamp: 0,
        reason: 'the file ends before it',
        content: null,
        isFlawed: true,
      });
  }

  /** Forgets the pages that can be read again. A disk may only fail for a while. */
  async recheck(pages: StateMachine['pages']): Promise<void> {
    for (const page of this.pages) {
      const { number, stamp, isFlawed } = page;
      const reason = pages.owns(number) && !isFlawed ? await pages.store.background.probe(page, true) : page.reason;
      if (!pages.isOpen) return;
      if (reason === null || !pages.owns(number)) {
        this.#pages.delete(number);
        pages.cache.damaged.delete(number);
      } else if (!isFlawed && this.#pages.has(number)) pages.cache.onDamage(number, stamp, reason);
    }
  }

  /** Forgets the pages that the data no longer needs. True if there were any. */
  keepOwned(pages: StateMachine['pages']): boolean {
    const isGone = ({ number, isFlawed }: DamagedPage): boolean =>
      !pages.owns(number) || (!isFlawed && !pages.cache.damaged.has(number));
    const gone = this.pages.filter(isGone);
    for (const { number } of gone) this.#pages.delete(number);
    // The cache may know of more than are listed here.
    if (!this.isKnown) for (const error of pages.cache.damaged.values()) if (pages.owns(error.page)) this.onPage(error);
    return gone.length > 0;
  }

  onPage({ page: number, stamp, reason }: PageDamagedError): void {
    if (!this.#has({ number, stamp })) this.#add({ number, stamp, reason, content: null, isFlawed: false });
  }

  onGap(gap: ContentGap): void {
    const { page, reason, part } = gap;
    const found = { ...page, reason, content: describeGap(gap), isFlawed: !part.tree.pages.cache.damaged.has(page.number) };
    const isNew = this.#pages.get(page.number)?.content !== found.content;
    if (this.#has(page)) this.#pages.set(page.number, found);
    else this.#add(found);
    if (isNew && this.#has(page)) this.#logContent(found);
  }

  #logContent({ number, content }: DamagedPage): void {
    if (content !== null)
      this.#log.error({ event: 'disk-damaged', found: `page ${number} holds ${content}` }, 'a damaged page holds data');
  }

  /** The member has other pages now. */
  async clear(): Promise<void> {
    this.#pages.clear();
    this.stoppedAtIndex = null;
    // The file may not have been read yet.
    this.#savedText = '';
    await this.save();
  }

  async save(): Promise<void> {
    const text = JSON.stringify(this.pages);
    if (text === this.#savedText) return this.#file.drain();
    this.#savedText = text;
    return this.#file.write(this.isKnown ? [...this.pages] : null);
  }

  #has({ number, stamp }: Reference): boolean {
    return this.#pages.get(number)?.stamp === stamp;
  }

  #add(page: DamagedPage): void {
    if (this.#pages.size >= PAGES_MAX && page.number !== this.#missingPage) return;
    this.#pages.set(page.number, page);
    this.foundCount += 1;
    this.#log.error({ event: 'disk-damaged', found: `page ${page.number} is damaged: ${page.reason}` }, 'found a damaged page');
  }
}

/** Pages that stay in memory, for a process without a folder to write to. */
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import type { OpenPageFile } from './disk.ts';

export class MemoryPageFile implements OpenPageFile {
  readonly bytes = 0;
  readonly pages = new Map<number, Buffer>();

  read(first: number, target: Buffer): void {
    target.fill(0);
    for (let at = 0; at * PAGE_BYTES < target.length; at += 1) this.pages.get(first + at)?.copy(target, at * PAGE_BYTES);
  }

  write(first: number, pages: readonly Buffer[]): void {
    for (const [at, page] of pages.entries()) {
      const stored = this.pages.get(first + at);
      if (stored) stored.set(page);
      else this.pages.set(first + at, copyOf(page));
    }
  }

  async readLater(first: number, count: number, use: (pages: Buffer) => void): Promise<void> {
    const pages = Buffer.alloc(count * PAGE_BYTES);
    this.read(first, pages);
    await Promise.resolve();
    use(pages);
  }

  async writeLater(first: number, pages: readonly Buffer[]): Promise<void> {
    this.write(first, pages);
  }

  async sync(): Promise<void> {}

  truncate(count: number): void {
    for (const number of this.pages.keys()) if (number >= count) this.pages.delete(number);
  }

  async close(): Promise<void> {}
}

function copyOf(page: Buffer): Buffer {
  const copy = Buffer.allocUnsafeSlow(PAGE_BYTES);
  copy.set(page);
  return copy;
}

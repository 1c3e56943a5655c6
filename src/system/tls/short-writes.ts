/**
 * A socket passes everything that has waited in one write. TLS copies that twice, and keeps one of the buffers. So a client that falls
 * behind would take three times the memory that is counted for it (rule S17).
 */
import type { TLSSocket } from 'node:tls';

const WRITE_BYTES = 1024 * 1024;

/** Makes the socket write its backlog in parts. The caller must keep single buffers short. */
export function shortenWrites(socket: TLSSocket): void {
  const writeAll = socket._writev?.bind(socket);
  if (!writeAll) return;
  socket._writev = (chunks: { chunk: Uint8Array; encoding: BufferEncoding }[], done): void => {
    let end = 0;
    const writeNext = (error?: Error | null): void => {
      const start = end;
      for (let bytes = 0; bytes < WRITE_BYTES && end < chunks.length; end += 1) bytes += chunks[end]?.chunk.length ?? 0;
      if (error || start === end) done(error);
      else writeAll(chunks.slice(start, end), writeNext);
    };
    writeNext();
  };
}

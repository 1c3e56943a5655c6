/** The development cluster runs pods as processes. The file in `QUORATE_ADDRESS_BOOK` replaces DNS and routing for them. */
import { addressIn, parseAddressBook, sameAddress } from '../../base/address-book.ts';
import type { AddressBook, ResolveAddress } from '../../base/address-book.ts';
import { errnoOf } from '../../replication/log/errno.ts';
import { UsageError } from '../../system/command.ts';
import { readTextFile } from '../../system/text-file.ts';

export const ADDRESS_BOOK_VARIABLE = 'QUORATE_ADDRESS_BOOK';

/**
 * Without a file, addresses stay as they are. Reads the file on each lookup, because pods come and go.
 * @throws UsageError if the file is unreadable or invalid at the start
 */
export function addressesFrom(env: Readonly<Record<string, string | undefined>>): ResolveAddress {
  const file = env[ADDRESS_BOOK_VARIABLE] ?? '';
  if (file === '') return sameAddress;
  let book = readBook(file);
  return (address) => {
    try {
      book = readBook(file);
    } catch (error) {
      // Keep the last known addresses: the development cluster removes the file when it stops.
      if (!(error instanceof UsageError)) throw error;
    }
    return addressIn(book, address);
  };
}

function readBook(file: string): AddressBook {
  let text: string;
  try {
    text = readTextFile(file);
  } catch (error) {
    throw new UsageError(`${ADDRESS_BOOK_VARIABLE}: failed to read ${file}: ${errnoOf(error) ?? String(error)}`, {
      cause: error,
    });
  }
  const book = parseAddressBook(text);
  if (!book.ok) throw new UsageError(`${ADDRESS_BOOK_VARIABLE}: ${file}: ${book.reason}`);
  return book.value;
}

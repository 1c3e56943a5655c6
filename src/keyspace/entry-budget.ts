/** Limits the work and the memory that the commands of one log entry cause beyond their arguments (rules S15, S17). */
import { ELEMENTS_PER_ENTRY_MAX, FLOAT_DIGITS_PER_ENTRY_MAX, GENERATED_BYTES_PER_ENTRY_MAX } from './limits.ts';

/** The base class of the keyspace. KeyspaceWriter describes the methods. */
export abstract class EntryBudget {
  #generatedBytes = 0;
  #floatDigits = 0;
  #elements = 0;
  /** The scripts of each operation have their own limit, so that they don't fail halfway because of other clients. */
  #scriptElements = 0;
  isInScript = false;

  abstract hasRoom(bytes: number): boolean;

  protected resetForEntry(): void {
    this.#generatedBytes = 0;
    this.#floatDigits = 0;
    this.#elements = 0;
  }

  protected resetForOperation(): void {
    this.#scriptElements = 0;
  }

  spendGeneratedBytes(bytes: number): boolean {
    if (this.#generatedBytes + bytes > GENERATED_BYTES_PER_ENTRY_MAX || !this.hasRoom(bytes)) return false;
    this.#generatedBytes += bytes;
    return true;
  }

  spendElements(count: number): boolean {
    return (this.isInScript ? (this.#scriptElements += count) : (this.#elements += count)) <= ELEMENTS_PER_ENTRY_MAX;
  }

  spendFloatDigits(digits: number): boolean {
    if (this.#floatDigits + digits > FLOAT_DIGITS_PER_ENTRY_MAX) return false;
    this.#floatDigits += digits;
    return true;
  }
}

/** Limits the work and the memory that the commands of one log entry cause beyond their arguments (rules S15, S17). */
import {
  ANNOUNCED_BYTES_PER_ENTRY_MAX,
  ARGUMENT_BYTES_OVERHEAD,
  ELEMENTS_PER_ENTRY_MAX,
  FLOAT_DIGITS_PER_ENTRY_MAX,
  GENERATED_BYTES_PER_ENTRY_MAX,
  HEADROOM_SHARE,
  SCRIPT_STEPS_PER_OPERATION_MAX,
} from './limits.ts';

/** The base class of the keyspace. KeyspaceWriter describes the methods. */
export abstract class EntryBudget {
  #dataBytesMax = Infinity;
  #generatedBytes = 0;
  #announcedBytes = 0;
  #floatDigits = 0;
  #elements = 0;
  /** The scripts of each operation have their own limit, so that they don't fail halfway because of other clients. */
  #scriptElements = 0;
  #scriptSteps = 0;
  isInScript = false;
  /** The current operation has changed a key. Nothing is undone, so it gets extra room to finish. */
  protected hasChanged = false;

  abstract readonly dataBytes: number;

  protected resetForEntry(dataBytesMax: number): void {
    this.#dataBytesMax = dataBytesMax;
    this.#generatedBytes = 0;
    this.#announcedBytes = 0;
    this.#floatDigits = 0;
    this.#elements = 0;
  }

  protected resetForOperation(): void {
    this.#scriptElements = 0;
    this.#scriptSteps = 0;
    this.hasChanged = false;
  }

  hasRoom(bytes: number): boolean {
    return this.dataBytes + bytes <= this.#dataBytesMax * (this.hasChanged ? 1 + HEADROOM_SHARE : 1);
  }

  spendGeneratedBytes(bytes: number): boolean {
    if (this.#generatedBytes + bytes > GENERATED_BYTES_PER_ENTRY_MAX || !this.hasRoom(bytes)) return false;
    this.#generatedBytes += bytes;
    return true;
  }

  spendAnnouncedBytes(bytes: number): boolean {
    if (this.#announcedBytes + bytes > ANNOUNCED_BYTES_PER_ENTRY_MAX) return false;
    this.#announcedBytes += bytes + ARGUMENT_BYTES_OVERHEAD;
    return true;
  }

  spendElements(count: number): boolean {
    if ((this.isInScript ? this.#scriptElements : this.#elements) + count > ELEMENTS_PER_ENTRY_MAX) return false;
    this.countElements(count);
    return true;
  }

  countElements(count: number): void {
    if (this.isInScript) this.#scriptElements += count;
    else this.#elements += count;
  }

  countScriptSteps(steps: number): boolean {
    this.#scriptSteps += steps;
    return this.#scriptSteps < SCRIPT_STEPS_PER_OPERATION_MAX;
  }

  spendFloatDigits(digits: number): boolean {
    if (this.#floatDigits + digits > FLOAT_DIGITS_PER_ENTRY_MAX) return false;
    this.#floatDigits += digits;
    return true;
  }
}

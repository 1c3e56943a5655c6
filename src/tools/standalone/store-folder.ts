/** The folder of `quorate serve`: one data folder and one configuration file for each local member, the secrets, and addresses. */
import { randomBytes } from 'node:crypto';
import { accessSync, constants, existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { readlinkSync, renameSync, rmdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import * as z from 'zod';
import { zoneName } from '../../api/zones.ts';
import { readSecret } from '../../member/settings/secrets.ts';
import { memberPorts } from './ports.ts';

export const SECRET_FILE = 'cluster-secret';

const MEMBER_NAME = /^member-[a-z0-9]{1,32}$/;

export const memberAddress = z.object({
  name: z.string().regex(MEMBER_NAME),
  host: z.string().min(1),
  ports: memberPorts,
  zone: zoneName.optional(),
  /** Absent if its machine runs release 0.6.0. */
  hasTls: z.boolean().optional(),
});
export type MemberAddress = Readonly<z.output<typeof memberAddress>>;

const savedAddress = memberAddress.extend({ isLocal: z.boolean() });
type SavedAddress = Readonly<z.output<typeof savedAddress>>;

export class StoreFolder {
  readonly path: string;
  /** Members prove with it that they belong together, and it is the token for admin calls. */
  readonly secretFile: string;
  readonly #addressFile: string;

  constructor(path: string) {
    this.path = resolve(path);
    this.secretFile = join(this.path, SECRET_FILE);
    this.#addressFile = join(this.path, 'addresses.json');
  }

  /** The names of the members that have a data folder here. */
  members(): string[] {
    return readdirSync(this.path)
      .filter((name) => MEMBER_NAME.test(name))
      .sort();
  }

  removeEmptyNumberedMembers(): void {
    for (const path of this.members()
      .filter((name) => /-\d$/.test(name))
      .map((name) => join(this.path, name)))
      if (readdirSync(path).length === 0) rmdirSync(path);
  }

  /** Creates the folder if it is missing. @throws if this user can't write there */
  prepare(): void {
    mkdirSync(this.path, { recursive: true, mode: 0o700 });
    try {
      accessSync(this.path, constants.W_OK | constants.R_OK);
    } catch (error) {
      const users = `it belongs to user ${statSync(this.path).uid}, and this is user ${process.getuid?.()}`;
      throw new Error(`cannot write to ${this.path}: ${users}; change its owner, or choose another --dir or volume`, {
        cause: error,
      });
    }
  }

  /** @param given from the user; without it, the folder keeps its secret, or gets a random one */
  keepSecret(given: string | undefined): string {
    const secret = given ?? (existsSync(this.secretFile) ? readSecret(this.secretFile) : randomBytes(24).toString('hex'));
    replaceFile(this.secretFile, `${secret}\n`);
    return secret;
  }

  /** Where the members were last seen, including those on other machines. */
  addresses(): readonly SavedAddress[] {
    if (!existsSync(this.#addressFile)) return [];
    try {
      return savedAddress.array().parse(JSON.parse(readFileSync(this.#addressFile, 'utf8')));
    } catch (error) {
      throw new Error(`${this.#addressFile} is damaged; delete it, and pass --join if there are other machines`, {
        cause: error,
      });
    }
  }

  saveAddresses(addresses: readonly SavedAddress[]): void {
    replaceFile(this.#addressFile, `${JSON.stringify(addresses, null, 2)}\n`);
  }

  /** Makes a folder with links to files, by their new names. Returns its path. */
  link(name: string, targets: Readonly<Record<string, string>>): string {
    const folder = join(this.path, name);
    mkdirSync(folder, { recursive: true });
    for (const [file, target] of Object.entries(targets)) {
      const path = join(folder, file);
      if (existsSync(path) && readlinkSync(path) === target) continue;
      rmSync(path, { force: true });
      symlinkSync(target, path);
    }
    return folder;
  }

  /** Empty if the file is missing. */
  read(name: string): string {
    const path = join(this.path, name);
    return existsSync(path) ? readFileSync(path, 'utf8') : '';
  }

  /** Returns the path of the file. */
  write(name: string, text: string): string {
    const path = join(this.path, name);
    mkdirSync(dirname(path), { recursive: true });
    replaceFile(path, text);
    return path;
  }
}

/** Leaves an equal file alone, so that a store also starts on a full disk. */
function replaceFile(path: string, text: string): void {
  if (existsSync(path) && readFileSync(path, 'utf8') === text) return;
  writeFileSync(`${path}.new`, text, { mode: 0o600, flush: true });
  renameSync(`${path}.new`, path);
}

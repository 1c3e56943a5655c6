/** Reads the objects that `-f` refers to, from files, folders or stdin. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { extname, join } from 'node:path';
import { loadAll } from 'js-yaml';
import { buffer } from 'node:stream/consumers';
import { KubectlError } from './refusal.ts';
import type { StoredObject } from './session.ts';
import { errorMessage } from '../../base/error-message.ts';
import { stringAt, valueAt } from '../../base/json.ts';

export interface ReadObject {
  /** The file name or `STDIN`, for error messages. */
  readonly source: string;
  readonly object: StoredObject;
}

const EXTENSIONS: ReadonlySet<string> = new Set(['.json', '.yaml', '.yml']);

/** Reads all objects, and splits lists into their items. @throws KubectlError */
export async function objectsIn(names: readonly string[], stdin: AsyncIterable<Buffer | string>): Promise<readonly ReadObject[]> {
  const found: ReadObject[] = [];
  for (const name of names) {
    if (/^https?:/.test(name))
      throw new KubectlError(`error: ${name}: URLs are only supported with kubectl; download the file first`);
    for (const { source, text } of name === '-' ? [{ source: 'STDIN', text: (await buffer(stdin)).toString() }] : filesOf(name)) {
      found.push(...readText(source, text));
    }
  }
  if (found.length === 0) throw new KubectlError('error: no objects passed to apply');
  return found;
}

function filesOf(name: string): readonly { readonly source: string; readonly text: string }[] {
  if (!existsSync(name)) throw new KubectlError(`error: the path "${name}" does not exist`);
  const files = statSync(name).isDirectory()
    ? readdirSync(name)
        .filter((file) => EXTENSIONS.has(extname(file)))
        .sort()
        .map((file) => join(name, file))
    : [name];
  return files.map((source) => ({ source, text: readFileSync(source, 'utf8') }));
}

function readText(source: string, text: string): readonly ReadObject[] {
  let documents: readonly unknown[];
  try {
    documents = loadAll(text);
  } catch (error) {
    throw new KubectlError(`error: error parsing ${source}: ${errorMessage(error)}`);
  }
  return objectsOf(source, documents);
}

/** Converts parsed documents. @throws KubectlError if one is not a Kubernetes object */
export function objectsOf(source: string, documents: readonly unknown[]): readonly ReadObject[] {
  return documents.flatMap((document) => {
    if (document === null || document === undefined) return [];
    const items = stringAt(document, 'kind') === 'List' ? valueAt(document, 'items') : null;
    return (Array.isArray(items) ? items : [document]).map((object) => ({ source, object: validateObject(source, object) }));
  });
}

function validateObject(source: string, object: unknown): StoredObject {
  for (const field of ['apiVersion', 'kind']) {
    if (stringAt(object, field) === undefined)
      throw new KubectlError(`error: error validating "${source}": error validating data: ${field} not set`);
  }
  if (stringAt(object, 'metadata', 'name') === undefined) {
    throw new KubectlError(`error: error when retrieving current configuration of ${source}: resource name may not be empty`);
  }
  return object as StoredObject;
}

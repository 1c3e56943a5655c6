// Turns `#name` into `$name` in the code that every command runs through. V8 finds plain properties faster, and checks no brand before
// it calls a plain method. The type checker has already enforced that they are private.
import { readFile } from 'node:fs/promises';

const HOT_FILES = /[\\/]src[\\/](base|interfaces[\\/]redis|member|replication|storage)[\\/].*\.ts$/;
const DECLARATION = /^( +(?:(?:static|readonly|async|get|set) )*\*?)#(\w+)/gm;
/** The properties of an error are logged. */
const ERROR_WITH_PRIVATE_NAMES = /\bextends \w*Error \{(\n( .*)?)*#/;

/** A use that this misses fails the build, because its name is no longer declared. */
function withPlainProperties(source) {
  const classes = [...source.matchAll(/\bclass ([A-Z]\w*)/g)].map((match) => match[1]);
  const parents = [...source.matchAll(/\bextends ([A-Z]\w*)/g)].map((match) => match[1]);
  // A subclass may use the same names as its parent, so its names get a suffix. One suffix wouldn't do for both in one file.
  if (ERROR_WITH_PRIVATE_NAMES.test(source) || parents.some((parent) => classes.includes(parent))) return source;
  const plain = (name) => (parents.length === 0 ? `$${name}` : `$${name}$${classes[0]}`);
  const declared = new Set([...source.matchAll(DECLARATION)].map((match) => match[2]));
  return source
    .replaceAll(DECLARATION, (_, modifiers, name) => modifiers + plain(name))
    .replaceAll(/\.#(\w+)/g, (use, name) => (declared.has(name) ? `.${plain(name)}` : use));
}

export const plainProperties = {
  name: 'plain-properties',
  setup(build) {
    build.onLoad({ filter: HOT_FILES }, async ({ path }) => ({
      contents: withPlainProperties(await readFile(path, 'utf8')),
      loader: 'ts',
    }));
  },
};

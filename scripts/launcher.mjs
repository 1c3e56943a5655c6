// Joins the two programs and the clouds' libraries into one file that can be copied anywhere. V8 keeps the whole source of running code in
// memory. So the file has them all as comments, and compiles only what is used. Stack traces still name its lines.

/**
 * The start of the file. The program runs in a later turn: a stack trace that it keeps would otherwise keep this file's source.
 * Each place is the offset, the length and the first line of a part. The file stays open for the libraries, because it may be replaced.
 */
const head = (restart, places) => `#!/usr/bin/env node
'use strict';
// The comments below are \`quorate node\`, all other commands, and libraries. Each is compiled only when it is used.
const fs = require('node:fs');
const isMember = process.argv[2] === 'node' && !/kubectl_complete-quorate[.\\w]*$/.test(process.argv[1]);
if (isMember) ${restart}const places = new Map([${places.map(([name, place]) => `['${name}', [${padded(place)}]]`).join(', ')}]);
const [file, libraries] = [fs.openSync(__filename), new Map()];
function compile(name, ...parameters) {
  const [offset, length, lineOffset] = places.get(name);
  const bytes = Buffer.allocUnsafeSlow(length);
  if (fs.readSync(file, bytes, 0, length, offset) < length) throw new Error(__filename + ' is incomplete; copy it again');
  const source = bytes.toString('latin1').replace(/\\n\\/\\//g, '\\n');
  return require('node:vm').compileFunction(source, ['require', '__filename', '__dirname', ...parameters], { filename: __filename, lineOffset });
}
function load(name) {
  if (!places.has(name)) return require(name);
  if (!libraries.has(name)) {
    const library = { exports: {} };
    compile(name, 'module', 'exports')(require, __filename, __dirname, library, library.exports);
    libraries.set(name, library.exports);
  }
  return libraries.get(name);
}
setImmediate(compile(isMember ? 'quorate:member' : 'quorate:others'), isMember ? require : load, __filename, __dirname);
if (isMember) fs.closeSync(file);`;

const padded = (place) => place.map((number) => String(number).padStart(9)).join(',');

/** All must be ASCII. `restart` is a statement that runs before a member is compiled. `parts` has each source by its name. */
export function launcherOf(restart, parts) {
  let text = head(
    restart,
    Object.keys(parts).map((name) => [name, [0, 0, 0]]),
  );
  const headLength = text.length;
  const places = Object.entries(parts).map(([name, source]) => {
    const comment = `\n${source}`.replaceAll('\n', '\n//');
    const place = [text.length, comment.length, text.split('\n').length - 1];
    text += comment;
    return [name, place];
  });
  return `${head(restart, places)}${text.slice(headLength)}\n`;
}

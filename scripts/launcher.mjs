// Joins the two programs into one file that can be copied anywhere. V8 keeps the whole source of running code in memory. So the file
// has both programs as comments, and compiles only the one that is called. Stack traces still name its lines.

/**
 * The start of the file. The program runs in a later turn: a stack trace that it keeps would otherwise keep this file's source.
 * Each place is the offset, the length and the first line of a program.
 */
const head = (restart, member, others) => `#!/usr/bin/env node
'use strict';
// The comments below are two programs: \`quorate node\`, and all other commands. Only the one that is called is compiled.
const fs = require('node:fs');
const isMember = process.argv[2] === 'node' && !/kubectl_complete-quorate[.\\w]*$/.test(process.argv[1]);
if (isMember) ${restart}const [offset, length, lineOffset] = isMember ? [${padded(member)}] : [${padded(others)}];
const [file, bytes] = [fs.openSync(__filename), Buffer.allocUnsafeSlow(length)];
if (fs.readSync(file, bytes, 0, length, offset) < length) throw new Error(__filename + ' is incomplete; copy it again');
fs.closeSync(file);
const source = bytes.toString('latin1').replace(/\\n\\/\\//g, '\\n');
const program = require('node:vm').compileFunction(source, ['require', '__filename', '__dirname'], { filename: __filename, lineOffset });
setImmediate(program, require, __filename, __dirname);`;

const padded = (place) => place.map((number) => String(number).padStart(9)).join(',');

/** All must be ASCII. `restart` is a statement that runs before a member is compiled. */
export function launcherOf(restart, member, others) {
  let text = head(restart, [0, 0, 0], [0, 0, 0]);
  const headLength = text.length;
  const places = [member, others].map((source) => {
    const comment = `\n${source}`.replaceAll('\n', '\n//');
    const place = [text.length, comment.length, text.split('\n').length - 1];
    text += comment;
    return place;
  });
  return `${head(restart, ...places)}${text.slice(headLength)}\n`;
}

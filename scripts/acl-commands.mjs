/**
 * Writes src/users/commands.json, the categories of all Redis commands and their access to keys, from a running Redis 7.0.15:
 *
 *   redis-server --port 7000 & node scripts/acl-commands.mjs 7000
 */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';

const [, , port] = process.argv;
if (port === undefined) {
  console.error('usage: node scripts/acl-commands.mjs PORT_OF_REDIS');
  process.exit(2);
}

function accessOf({ flags }) {
  const writes = flags.some((flag) => ['insert', 'update', 'delete'].includes(flag));
  return `${flags.includes('access') ? 'R' : ''}${writes ? 'W' : ''}` || '-';
}

// These are from Redis 7.2.
const table = { 'client|no-touch': ['slow connection', ''], 'client|setinfo': ['slow connection', ''] };
const commands = JSON.parse(execFileSync('redis-cli', ['-3', '-p', port, '--json', 'COMMAND'], { encoding: 'utf8' }));
for (const [name, , , , , , categories, , keys] of commands.flatMap((command) => [command, ...command[9]])) {
  const access = keys.filter(({ flags }) => !flags.includes('not_key')).map(accessOf);
  // The second item of SORT describes the patterns of BY and GET, which are not keys.
  if (name.startsWith('sort')) access.splice(1, 1);
  table[name] = [categories.join(' ').replaceAll('@', ''), access.join(' ')];
}
const lines = Object.keys(table)
  .sort()
  .map((name) => `  "${name}": ["${table[name].join('", "')}"]`);
writeFileSync('src/users/commands.json', `{\n${lines.join(',\n')}\n}\n`);

import { expect, test } from '@jest/globals';
import { restrictScript } from '../../../src/redis/command-table.ts';
import { aclCommands, CATEGORIES } from '../../../src/users/commands.ts';
import { Permissions } from '../../../src/users/permissions.ts';
import { parseRules } from '../../../src/users/rules.ts';
import { commandOf } from '../../support/commands.ts';

/** The rules that a script of this user has in the log. */
function logged(text: string, featureLevel: number): string {
  const rules = parseRules(text);
  if (!rules.ok) throw new Error(rules.reason);
  const script = restrictScript(commandOf('EVAL', 'return 1', '0'), featureLevel, new Permissions(rules.value));
  if (script.type !== 'command') throw new Error(`the script is invalid with ${text}`);
  return String(script.arguments.at(-1));
}

test('at feature level 1, the log has no rule that release 0.2.0 rejects', () => {
  const rules = '~* +get +HEXPIRE -@json +eval (+json.get ~a-b +set -waitaof)';
  expect(logged(rules, 1)).toBe('~* +get   +eval ( ~a-b +set )');
  expect(logged(rules, 2)).toBe(rules);
  const kept = [...aclCommands.keys(), ...CATEGORIES.map((name) => `@${name}`)].filter((name) => logged(`+${name}`, 1) !== '');
  expect(kept.filter((name) => name.startsWith('@'))).toHaveLength(21);
  // All that it knows, except DUMP and the two forms of RESTORE.
  expect(kept.filter((name) => !name.startsWith('@'))).toHaveLength(365);
});

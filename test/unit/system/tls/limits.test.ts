/** The operator parses the TLS Secrets of every namespace, so one of them must not keep it busy (docs/security.md). */
import { expect, test } from '@jest/globals';
import { parseTlsFiles } from '../../../../src/system/tls/files.ts';
import { issueAuthority } from '../../../../src/system/tls/issue.ts';

const { certificate, key } = issueAuthority(0);
const files = { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': certificate, 'modes.yaml': ' ' };

test.each([
  ['tls.crt', 8],
  ['ca.crt', 512],
  ['modes.yaml', 4096],
] as const)('%s is rejected above its limit of %d', (name, limit) => {
  const parse = (times: number) => parseTlsFiles({ ...files, [name]: files[name].repeat(times) });
  expect([parse(limit).ok, parse(limit + 1).ok]).toEqual([true, false]);
  expect(parse(limit + 1)).toMatchObject({ reason: expect.stringContaining(`${name} is invalid: expected at most ${limit} `) });
});

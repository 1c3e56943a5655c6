/** `quorate serve` with invalid options fails with exit code 2 before it opens anything. */
import { expect, test } from '@jest/globals';
import { runQuorate } from '../../../support/command-line.ts';

/** Rejected later than an empty option, so that no test starts a store. */
const TOO_LITTLE_MEMORY = ['--memory', '1Mi'];

test.each([
  ['--requirepass', 'QUORATE_SERVE_REQUIREPASS'],
  ['--tls-cert-file', 'QUORATE_SERVE_TLS_CERT_FILE'],
  ['--tls-key-file', 'QUORATE_SERVE_TLS_KEY_FILE'],
  ['--tls-ca-cert-file', 'QUORATE_SERVE_TLS_CA_CERT_FILE'],
  ['--evict-database', 'QUORATE_SERVE_EVICT_DATABASE'],
  ['--evict-prefix', 'QUORATE_SERVE_EVICT_PREFIX'],
])('S19: an empty %s is rejected, also in the environment', async (flag, variable) => {
  const withFlag = await runQuorate(['serve', ...TOO_LITTLE_MEMORY, flag, '']);
  expect(withFlag).toMatchObject({ code: 2, err: expect.stringContaining(flag) });
  const withVariable = await runQuorate(['serve', ...TOO_LITTLE_MEMORY], { env: { [variable]: '' } });
  expect(withVariable).toMatchObject({ code: 2, err: expect.stringContaining(`${variable} is empty`) });
});

test('a flag replaces an empty variable, and other empty variables count as unset', async () => {
  const env = { QUORATE_SERVE_REQUIREPASS: '', QUORATE_SERVE_S3_PORT: '' };
  const { err } = await runQuorate(['serve', ...TOO_LITTLE_MEMORY, '--requirepass', 'secret'], { env });
  expect(err).toContain('--memory must be at least');
});

import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { generatedFiles } from '../../scripts/generate/files.ts';

test.each([...generatedFiles()].map(([path, content]) => ({ path, content })))(
  '$path is what `make generate` writes',
  ({ path, content }) => {
    expect(readFileSync(path, 'utf8')).toBe(content);
  },
);

import { expect, test } from '@jest/globals';
import { askedStorageOf } from '../../../../src/operator/render/asked-storage.ts';
import { clusterOf } from '../../../support/operator-observation.ts';

test.each([
  ['the spec names none', undefined, null],
  ['the spec names another', 'fast', 'fast'],
])('a class that an admission policy has set is no request for other volumes if %s', (_, storageClassName, expected) => {
  const { spec } = clusterOf({ storage: { storageClassName } });
  const asked = JSON.stringify(askedStorageOf(spec, null));
  expect(askedStorageOf(spec, { asked, storageClassName: 'of-the-policy' }).storageClassName).toBe(expected);
});

test('a StatefulSet without the record counts as having asked for its own class, but only if the spec names one', () => {
  const stored = { storageClassName: 'slow' };
  expect(askedStorageOf(clusterOf({ storage: { storageClassName: 'fast' } }).spec, stored).storageClassName).toBe('slow');
  expect(askedStorageOf(clusterOf().spec, stored).storageClassName).toBeNull();
});

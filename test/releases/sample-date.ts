/** Later than every sample, and less than the seven days after which a member aborts the open uploads of the oldest one. */
const SAMPLE_DATE_MS = Date.parse('2027-01-07T00:00:00Z');

/** Sets the clock of this test file, and that of the programs which it starts. */
export function useSampleDate(): void {
  const realNow = Date.now;
  const offsetMs = SAMPLE_DATE_MS - realNow();
  Date.now = () => realNow() + offsetMs;
  const module = encodeURIComponent(`const realNow = Date.now; Date.now = () => realNow() + ${offsetMs};`);
  process.env['NODE_OPTIONS'] = `${process.env['NODE_OPTIONS'] ?? ''} --import=data:text/javascript,${module}`;
}

/** Kubernetes' MicroTime: RFC 3339 with exactly six fractional digits, as Leases and events require. */
export function microTime(wallMs: number): string {
  return new Date(wallMs).toISOString().replace('Z', '000Z');
}

/** RFC 3339 in whole seconds, as Kubernetes formats times. */
export function timestampOf(wallMs: number): string {
  return `${new Date(wallMs).toISOString().slice(0, 19)}Z`;
}

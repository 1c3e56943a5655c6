/**
 * After a recovery, the members of the old generation may return and form a quorum before anyone reaches them (S5). So a file names the
 * number of the newest generation, and a member reads it before it serves. It is in the Secret with the members' TLS files, which
 * only the operator manages and every pod mounts.
 */

/** Each shard has its own cluster ID, and so its own file. */
export function generationFileName(clusterId: string): string {
  return `generation-${clusterId}`;
}

/** The merge patch for the Secret. */
export function generationPatch(clusterId: string, number: number): { readonly data: Readonly<Record<string, string>> } {
  return { data: { [generationFileName(clusterId)]: Buffer.from(`${number}\n`).toString('base64') } };
}

/** The CRD limits the length of texts in status; longer ones are truncated. */
export function truncate(text: string, charactersMax: number): string {
  return text.length <= charactersMax ? text : `${text.slice(0, charactersMax - 1)}…`;
}

export function listOf(names: readonly string[]): string {
  return names.join(', ');
}

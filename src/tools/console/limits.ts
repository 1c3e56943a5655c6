/** docs/reference/limits.md explains these limits. */
export const CONSOLE_LIMITS = {
  headersMs: 5_000,
  queriesMax: 32,
  queriesPerUserMax: 8,
  /** Checks of tokens that the API server has not accepted before. */
  signInsMax: 4,
  knownTokensMax: 1_000,
  /** Of one response of the API server, and of all replies of a member to one query. */
  answerBytesMax: 8 * 1024 * 1024,
  memberMs: 10_000,
  keysPerPage: 100,
  scansPerPageMax: 50,
  scanCountMax: 1_000,
  shownBytesMax: 256,
  rowsMax: 200,
} as const;

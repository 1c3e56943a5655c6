/** In CI, some cases take turns by commit (.ci/run). Anywhere else, this returns all of them. */
export function inTurn<Case>(cases: readonly Case[], turns = cases.length): readonly Case[] {
  const { TURN } = process.env;
  return cases.filter((_, at) => !TURN || Number(TURN) % turns === at % turns);
}

/** Chooses groups so that every two names meet in at least one. The choice is greedy, so there are a few more than necessary. */
export function groupsCoveringPairs(names: readonly string[], size: number): readonly (readonly string[])[] {
  const met = new Set<string>();
  const haveMet = (one: string, other: string): boolean => met.has(`${one} ${other}`);
  const filled = (group: readonly string[]): readonly string[] => {
    const newPairsWith = (name: string): number => group.filter((each) => !haveMet(each, name)).length;
    const [best] = names.filter((name) => !group.includes(name)).sort((one, other) => newPairsWith(other) - newPairsWith(one));
    return group.length >= size || best === undefined ? group : filled([...group, best]);
  };
  const groups: (readonly string[])[] = [];
  for (const [at, one] of names.entries()) {
    for (const other of names.slice(at + 1)) {
      if (haveMet(one, other)) continue;
      const group = filled([one, other]);
      for (const first of group) for (const second of group) met.add(`${first} ${second}`);
      groups.push(group);
    }
  }
  return groups;
}

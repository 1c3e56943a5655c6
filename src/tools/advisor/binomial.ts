/** The probability that exactly `hits` of `count` independent events happen, each with this probability. */
export function binomial(count: number, hits: number, probability: number): number {
  return combinations(count, hits) * probability ** hits * (1 - probability) ** (count - hits);
}

function combinations(count: number, chosen: number): number {
  let result = 1;
  for (let at = 1; at <= chosen; at += 1) result = (result * (count - chosen + at)) / at;
  return result;
}

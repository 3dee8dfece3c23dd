/** Compares ballots such as `17.n2` by counter, then by node. */
export function isLaterBallot(one: string, other: string): boolean {
  const [counter, otherCounter] = [Number.parseInt(one, 10), Number.parseInt(other, 10)];
  return counter === otherCounter ? one > other : counter > otherCounter;
}

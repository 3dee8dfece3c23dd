/**
 * Which node a new client gets. This is a pure function of what is known about the nodes, and of the time.
 *
 * A node knows only its own clients, as in PUBLISH, CLIENT LIST and MONITOR. So a new client joins the open ones, whichever node leads.
 * CLIENT PAUSE also belongs to one node, and outlasts the connection that began it. So the node of the last client is preferred while it is paused.
 */

/** A check that began this shortly before a client arrived counts for it. Otherwise each connection would cost the cluster a read. */
export const FRESH_MS = 20;
/** A node whose check takes longer is not worth waiting for. */
const PROMPT_MS = 100;
/** The first check of a node is slow. Without this wait, the clients would get the quickest node instead of the preferred one. */
const FIRST_CHECK_MS = 500;

export interface Candidate {
  /** See `NodeCheck`. */
  readonly check: Readonly<
    Record<'isFirst' | 'isPaused' | 'isUnreachable' | 'leads', boolean> & {
      doubtedMs: number | null;
      hasServedSince(sinceMs: number): boolean;
    }
  >;
  /** When it last went from no client to one; null while it has none. */
  readonly occupiedMs: number | null;
  /** It replies, if only with errors. */
  readonly answers: boolean;
  /** Long work keeps it from passing its checks, but its clients will get their replies. */
  readonly isWorking: boolean;
}

export interface Arrival<Node> {
  readonly arrivedMs: number;
  readonly nowMs: number;
  /** The client has waited long enough, and takes the best node that there is. */
  readonly isLate: boolean;
  /** The node that got the latest client. */
  readonly latest: Node | undefined;
}

/** `wait for better`: a node could serve the client, but the preferred one has not answered yet. */
export type Choice<Node> = Node | 'wait' | 'wait for better' | 'refuse';

/** Prefers a node that has just passed a check. Without a majority, one that answers will do, since it explains that to the client. */
export function chooseNode<Node extends Candidate>(
  nodes: readonly Node[],
  { arrivedMs, isLate, latest, nowMs }: Arrival<Node>,
): Choice<Node> {
  const serves = ({ check }: Node): boolean => check.hasServedSince(arrivedMs - FRESH_MS);
  const doubtMsOf = ({ check }: Node): number => nowMs - (check.doubtedMs ?? nowMs);
  // The leader saves a hop.
  const rankOf = (node: Node): number =>
    node === latest && node.check.isPaused ? 2 : Number(node.check.leads);
  const ranked = nodes.toSorted((one, other) => rankOf(other) - rankOf(one));
  const serving = ranked.find(serves);
  // Several nodes have clients only if one has declined a connection.
  const [occupied] = ranked
    .filter(({ occupiedMs }) => occupiedMs !== null)
    .sort((one, other) => Number(one.occupiedMs) - Number(other.occupiedMs));
  if (occupied !== undefined) {
    // The wait ends either way: a node that stays silent, or fails while another one serves, loses its clients.
    const isLastResort = serving === undefined && isLate && occupied.answers;
    const isBusy = nowMs - arrivedMs > PROMPT_MS && occupied.isWorking;
    return serves(occupied) || isLastResort || isBusy ? occupied : 'wait';
  }
  if (ranked.some((node) => node.check.isFirst && doubtMsOf(node) < FIRST_CHECK_MS)) return 'wait';
  if (serving === undefined) {
    if (!isLate) return 'wait';
    return ranked.find((node) => node.answers) ?? ranked.find((node) => node.isWorking) ?? 'refuse';
  }
  // The answer of the latest node may show a pause.
  const prompt = ranked.filter((node) => !node.check.isUnreachable && doubtMsOf(node) < PROMPT_MS);
  const isBest = serving === prompt[0] && prompt.every((node) => node !== latest || serves(node));
  return isBest || isLate ? serving : 'wait for better';
}

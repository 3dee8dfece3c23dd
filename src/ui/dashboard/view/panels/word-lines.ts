/** The page of the help that explains the words on a view. */
import { formatDescribedRows, widestName } from '../../../../base/text/described-rows.js';
import type { Line } from '../../../../base/text/span.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import { termsIn } from '../../../terminal/glossary.js';
import type { ViewPlace } from '../../control/views.js';

/** The words of the header, which is above every view. */
export const HEADER_WORDS =
  'shard, slot, metadata group, leader, term, quorum, commit, chosen, rounds/op, conflict, ballot, majority, node';
const ROLES = 'follower, candidate, pre-candidate, pre-vote, vote, election, learner, voter';
const BALLOTS = 'ballot, prepare, promise, accept, chosen, adopt, proposer, acceptor';

/** What the views of any cluster can show. Their own text would not do, since it has the user's keys and commands too. */
export const VIEW_WORDS = {
  overview: `${BALLOTS}, leader, term, log, entry, commit, commit index, apply, lag, election timer, heartbeat, ${ROLES}, append, ack, replica, link`,
  log: 'log, entry, term, commit, apply, noop, snapshot',
  registers: `register, ${BALLOTS}, tombstone`,
  members: 'member, follower, learner, log, entry, commit index, apply',
  links: 'link, replicate, probe, match, in flight, snapshot, log, entry, append, follower, fault',
  timeline: '',
  ring: 'ring, hash, ring token, virtual node, owner, preference list, fair share, hash mod N, replica',
  messages: `${BALLOTS}, heartbeat, append, ack, log, entry, election timer, ${ROLES}, snapshot, link`,
  locks: 'lock lease, fencing token, revision',
  keys: 'TTL, revision',
  application: '',
  details: `${BALLOTS}, register, tombstone, unknown outcome, log, entry, apply, snapshot, replicate, probe, match, in flight, noop, ${ROLES}`,
};

/** Explains the terms in `text`, except those that mean nothing in such a cluster. */
export function wordLines(text: string, { engine, shards }: ViewPlace, width: number): readonly Line[] {
  const foreign = [ENGINES[engine].hasLeader ? 'Paxos' : 'Raft', shards === undefined && 'Shards'];
  const rows = termsIn(text)
    .filter(({ topic }) => !foreign.includes(topic))
    .map(({ name, meaning }) => [name, meaning] as const);
  const nameEnd = widestName(rows) + 2;
  return formatDescribedRows(rows, width).map((line) => [
    { text: line.slice(0, nameEnd), bold: true },
    { text: line.slice(nameEnd) },
  ]);
}

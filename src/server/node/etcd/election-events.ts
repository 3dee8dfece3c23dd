/**
 * The elections of etcd, as events. etcd reports them only in its log, by the ids of its members, so that a gateway sees no more
 * than their outcome.
 */
import { createHash } from 'node:crypto';
import { etcdUrlsOf, formerPeerUrl } from '../../../contracts/configuration/etcd-sockets.js';
import type { ReplicaEvent } from '../../../contracts/trace/events.js';
import type { NodeId } from '../../../protocols/consensus/types.js';

interface Member {
  readonly id: NodeId;
  readonly host: string;
  readonly peerPort: number;
}

/** The names of the members of etcd, by the ids in its log. */
export class MemberNames {
  private readonly byId = new Map<string, NodeId>();
  private readonly byUrl: ReadonlyMap<string, NodeId>;

  constructor(members: readonly Member[], clusterToken: string) {
    this.byUrl = new Map(
      members.flatMap((member) =>
        [etcdUrlsOf(member.id).peer, formerPeerUrl(member)].map((url) => [url, member.id]),
      ),
    );
    for (const [url, id] of this.byUrl) this.byId.set(foundingId(url, clusterToken), id);
  }

  /** Puts names in the place of ids. Learns the id of a member that was added later, or that has had another address. */
  translate(line: string): string {
    const [, added = '', url = ''] = ADDED.exec(line) ?? [];
    const name = this.byUrl.get(url);
    if (name !== undefined) this.byId.set(added, name);
    return line.replace(ID, (id) => this.byId.get(id) ?? id);
  }
}

const ID = /\b[0-9a-f]{13,16}\b/g;
/** These lines name a member with its first URL. */
const ADDED =
  /"(?:added|recovered-remote|updated-remote)-peer-id":"([0-9a-f]+)","(?:added-peer|recovered-remote|updated-remote)-peer-urls":\["([^"]+)"/;

/** As etcd computes it for the first members, in hexadecimal (`NewMember` in its `membership` package). */
function foundingId(peerUrl: string, clusterToken: string): string {
  const hash = createHash('sha1').update(`${peerUrl}${clusterToken}`).digest();
  return hash.readBigUInt64BE().toString(16);
}

type Read = (words: readonly string[]) => ReplicaEvent;

const LINES: readonly (readonly [pattern: RegExp, read: Read])[] = [
  [
    /^\S+ became pre-candidate at term (\d+)$/,
    ([term]) => ({ type: 'electionStarted', term: Number(term), preVote: true }),
  ],
  [
    /^\S+ became candidate at term (\d+)$/,
    ([term]) => ({ type: 'electionStarted', term: Number(term), preVote: false }),
  ],
  [
    /^\S+ received Msg(Pre|)VoteResp( rejection|) from (\S+) at term (\d+)$/,
    ([pre, rejection, voter = '', term]) => ({
      type: 'voteReceived',
      term: Number(term),
      voter,
      preVote: pre !== '',
      granted: rejection === '',
    }),
  ],
  [
    /^\S+ became leader at term (\d+)$/,
    ([term]) => ({
      type: 'roleChanged',
      term: Number(term),
      from: 'candidate',
      to: 'leader',
      reason: 'won the election',
    }),
  ],
];

/** Null if the message is about something else. It must name members by their names. */
export function electionEvent(message: string): ReplicaEvent | null {
  for (const [pattern, read] of LINES) {
    const match = pattern.exec(message);
    if (match !== null) return read(match.slice(1));
  }
  return null;
}

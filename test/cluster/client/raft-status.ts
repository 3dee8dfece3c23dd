/** The answer of a node to RAFT STATUS, as test data. */
import { MapReply, type Reply } from '../../../src/base/resp/reply.js';

const FIELDS: ReadonlyArray<readonly [string, Reply]> = [
  ['id', 'n2'],
  ['cluster', 'default'],
  ['clusterid', 'c0ffee'],
  ['engine', 'raft'],
  ['role', 'leader'],
  ['term', 3],
  ['votedfor', 'n2'],
  ['leader', 'n2'],
  ['commitindex', 17],
  ['lastapplied', 16],
  ['lastlogindex', 18],
  ['lastlogterm', 3],
  ['snapshotindex', 10],
  ['voters', ['n1', 'n2', 'n3']],
  ['learners', []],
  ['recovering', null],
  ['uncommittedbytes', 120],
  ['digest', '9f86d0'],
  ['firstlogindex', 11],
  ['termruns', [2, 11, 3, 17]],
  ['heartbeatms', 50],
  ['electionelapsedms', 20],
  ['electiontimeoutms', 400],
  ['votesgranted', ['n1']],
  ['votesrefused', []],
  ['usesleases', false],
  ['usesadaptiveheartbeat', false],
  ['idleheartbeatms', 0],
  ['conclaveversion', '0.14.0'],
  ['clusterversion', 13],
  ['pid', 4242],
  ['uptimems', 90_210],
  ['rssbytes', 61_000_000],
  ['longestpausems', 320],
  ['host', '127.0.0.1'],
  ['port', 7402],
  ['peerport', 7502],
  [
    'followers',
    [
      new MapReply([
        ['id', 'n1'],
        ['state', 'replicate'],
        ['matchindex', 17],
        ['nextindex', 18],
        ['inflight', 1],
        ['active', true],
      ]),
      new MapReply([
        ['id', 'n3'],
        ['state', 'probe'],
        ['matchindex', 0],
        ['nextindex', 1],
        ['inflight', 0],
        ['active', 0],
      ]),
    ],
  ],
  ['faults', ['isolated']],
  [
    'members',
    [
      new MapReply([
        ['id', 'n1'],
        ['host', '127.0.0.1'],
        ['port', 7401],
        ['peerport', 7501],
      ]),
    ],
  ],
  [
    'peers',
    [
      new MapReply([
        ['id', 'n1'],
        ['connected', true],
        ['sending', 'ok'],
        ['receiving', 'ok'],
      ]),
      new MapReply([
        ['id', 'n3'],
        ['connected', 0],
        ['sending', 'ok'],
        ['receiving', 'ok'],
      ]),
    ],
  ],
];

/** `undefined` leaves a field out. */
export function raftStatus(changes: Readonly<Record<string, Reply | undefined>> = {}): MapReply {
  return new MapReply(
    FIELDS.flatMap(([name, value]) => {
      const changed = name in changes ? changes[name] : value;
      return changed === undefined ? [] : [[name, changed] as const];
    }),
  );
}

/** Applies an event to the last report of its node, until the next report arrives. */
import type { TermRun } from '../../../contracts/report/raft-report.js';
import { newRoleName } from '../../../contracts/report/role-name.js';
import type { ClusterEvent } from '../../../contracts/trace/events.js';
import type { NodeReport, PaxosReport, RaftReport } from './observation.js';
import { NOTHING_COUNTED } from './paxos-totals.js';

/** `isNewRun`: the event starts a new run, and the report is from an earlier one. */
export function reportAfter(report: NodeReport, event: ClusterEvent, isNewRun: boolean): NodeReport {
  if (event.type === 'peerUp' || event.type === 'peerDown') {
    const isConnected = event.type === 'peerUp';
    const peers = report.peers.map((peer) =>
      peer.id === event.peer ? { ...peer, connected: isConnected } : peer,
    );
    return { ...report, peers };
  }
  if (event.type === 'faultsChanged') return afterFaults(report, event.faults);
  if (report.engine === 'raft') return raftAfter(report, event);
  return report.engine === 'paxos' ? paxosAfter(report, event, isNewRun) : report;
}

/** Only isolation changes the links here; the next report shows the effect of other faults. */
function afterFaults(report: NodeReport, faults: readonly string[]): NodeReport {
  const isIsolated = faults.includes('isolated');
  if (faults.length > 0 && !isIsolated) return { ...report, faults };
  const condition = isIsolated ? 'cut' : 'ok';
  const peers = report.peers.map((peer) => ({ ...peer, sending: condition, receiving: condition }) as const);
  return { ...report, faults, peers };
}

function paxosAfter(report: PaxosReport, event: ClusterEvent, isNewRun: boolean): PaxosReport {
  if (event.type === 'operationsChosen') return afterChosen(report, event);
  return isNewRun ? { ...report, ...NOTHING_COUNTED } : report;
}

function afterChosen(
  report: PaxosReport,
  { chosen, conflicts, rounds }: Extract<ClusterEvent, { type: 'operationsChosen' }>,
): PaxosReport {
  // A newer report may have arrived before this event.
  return chosen < report.chosen ? report : { ...report, chosen, conflicts, rounds };
}

function raftAfter(report: RaftReport, event: ClusterEvent): RaftReport {
  const term = ('term' in event ? event.term : null) ?? report.term;
  const known = { ...report, term: Math.max(report.term, term) };
  switch (event.type) {
    case 'roleChanged':
      return {
        ...known,
        role: event.to,
        isPreCandidate: newRoleName(event) === 'pre-candidate',
        followers: event.to === 'leader' ? report.followers : [],
      };
    case 'termAdvanced':
      return { ...known, votedFor: null, votesGranted: [], votesRefused: [] };
    case 'leaderChanged':
      return { ...known, leader: event.leader };
    case 'voteAnswered':
      return event.granted && !event.preVote ? { ...known, votedFor: event.candidate } : known;
    case 'electionStarted':
      return {
        ...known,
        isPreCandidate: event.preVote,
        votesGranted: [],
        votesRefused: [],
        electionElapsedMs: 0,
      };
    case 'voteReceived':
      return event.granted
        ? { ...known, votesGranted: withName(report.votesGranted, event.voter) }
        : { ...known, votesRefused: withName(report.votesRefused, event.voter) };
    case 'commitAdvanced':
      return afterCommit(known, event.commitIndex);
    case 'entriesDiscarded':
      return cutLog(known, event.fromIndex);
    case 'configurationChanged': {
      const { learners, voters, votersOutgoing } = event.configuration;
      return { ...known, learners, voters, votersOutgoing };
    }
    case 'nodeStarted':
      return {
        ...known,
        role: 'follower',
        leader: null,
        lastLogIndex: event.lastLogIndex ?? known.lastLogIndex,
        followers: [],
      };
    default:
      return known;
  }
}

/** Committed entries are in the log, and are applied at once unless the node was already behind. */
function afterCommit(report: RaftReport, commitIndex: number): RaftReport {
  const committed = Math.max(report.commitIndex, commitIndex);
  const lastLogIndex = Math.max(report.lastLogIndex, committed);
  const lastApplied = report.lastApplied === report.commitIndex ? committed : report.lastApplied;
  const isNewTerm = lastLogIndex > report.lastLogIndex && (report.termRuns.at(-1)?.term ?? 0) < report.term;
  const termRuns: readonly TermRun[] = isNewTerm
    ? [...report.termRuns, { term: report.term, firstIndex: report.lastLogIndex + 1 }]
    : report.termRuns;
  return { ...report, commitIndex: committed, lastLogIndex, lastApplied, termRuns };
}

function cutLog(report: RaftReport, fromIndex: number): RaftReport {
  const termRuns = report.termRuns.filter((run) => run.firstIndex < fromIndex);
  return { ...report, lastLogIndex: Math.min(report.lastLogIndex, fromIndex - 1), termRuns };
}

function withName(names: readonly string[], name: string): readonly string[] {
  return names.includes(name) ? names : [...names, name];
}

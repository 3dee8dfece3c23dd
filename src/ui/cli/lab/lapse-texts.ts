/** Explains what the tests of elections and of the clients' contract find. */
import { durationText } from '../../../base/text/duration.js';
import type { Clause, Idleness, Lapse } from '../../../verify/lab/rules/finding.js';

interface LapseText {
  readonly title: string;
  readonly what: string;
  readonly advice: string;
  readonly lesson?: string;
}

const OVERTHROWS = {
  leader: 'A leader has no election timeout. Stop that timer when the node wins (section 5.2).',
  ignored:
    'Start the election timer again at each AppendEntries of the current leader, also at one without entries (section 5.2).',
  silence:
    'A leader sends heartbeats to every follower, also without requests, and several times within the shortest election timeout. Each starts the election timer again (sections 5.2 and 5.6).',
};

const IDLENESS: Readonly<Record<Idleness, readonly [what: string, advice: string]>> = {
  deposed: [
    'had stopped leading, and then heard from nobody',
    'A leader that steps down needs its election timer again (section 5.2).',
  ],
  unanswered: [
    'stood for election, and got no answer',
    'A candidate keeps its election timer. Each time that it fires, the node stands again in a new term (section 5.2).',
  ],
  refused: [
    'heard from no leader, but only from a candidate whose log is behind',
    'Start the election timer again when the node grants a vote or hears from the current leader, but not when it refuses a request (Figure 2).',
  ],
};

export const CLAUSES: Readonly<Record<Clause, string>> = {
  missing: 'Only a write creates a key. Until then, read and cas answer with error 20, and change nothing.',
  zero: '0 is a value like any other. Test whether the key or the field exists, not whether its value counts as true, and do not leave a 0 out of a message.',
  mismatch:
    'A cas compares the value of the key with "from" when it is applied. If they differ, it answers with error 22, and changes nothing.',
};

export function explainLapse(lapse: Lapse, node: string): LapseText {
  switch (lapse.kind) {
    case 'unstable-leader': {
      const when =
        lapse.cause === 'leader'
          ? 'although it was the leader'
          : `after ${durationText(lapse.silenceMs)} without a heartbeat`;
      return {
        title: 'No leader stays in office',
        what: `There was no fault, but ${lapse.count} leaders in a row soon faced a new election. The last time, ${node} stood ${when}.`,
        advice: OVERTHROWS[lapse.cause],
        lesson: 'election',
      };
    }
    case 'keeps-leading':
      return {
        title: 'A deposed leader goes on leading',
        what: `${node} was told of term ${lapse.laterTerm}, but sent ${lapse.count} more rounds of AppendEntries as the leader of term ${lapse.term}.`,
        advice:
          'Check the term of every message, also of a reply, and also as the leader. If it is higher than currentTerm, take it over, become a follower, and stop the heartbeats (section 5.1).',
        lesson: 'deposed-leader',
      };
    case 'no-candidate': {
      const [what, advice] = IDLENESS[lapse.cause];
      return {
        title: 'A node does not stand for election',
        what: `${node} ${what}. But it began no new election within ${durationText(lapse.waitedMs)}.`,
        advice,
        lesson: 'election',
      };
    }
    case 'same-timeouts':
      return {
        title: 'The votes split again and again',
        what: `In ${lapse.count} terms in a row, the candidates stood at the same time, and none won. Each waited about ${durationText(lapse.timeoutMs)}.`,
        advice:
          'Draw a new random election timeout each time, from a wide range such as 300 to 600 ms (section 5.2).',
        lesson: 'split-vote',
      };
    case 'unreplicated':
      return {
        title: 'A write is acknowledged without replication',
        what: `${node} acknowledged a write ${lapse.cause === 'silence' ? 'although no node had ever sent a message to another' : 'while it was cut off from the majority'}.`,
        advice:
          'Answer a write only once a majority of the nodes has it (section 5.3). Nodes may share data only by messages on stdout, not by a file or a connection of their own.',
        lesson: 'election',
      };
    case 'wrong-answer':
      return {
        title: 'A client gets a wrong answer',
        what: `${node} answered "${lapse.request}" with "${lapse.answer}". The right answer is "${lapse.expected}".`,
        advice: CLAUSES[lapse.clause],
      };
  }
}

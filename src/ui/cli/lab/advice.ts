/** The advice that depends on what the messages show, and not only on the kind of a finding. */
import { listed } from '../../../base/text/count.js';
import { durationText } from '../../../base/text/duration.js';
import type { Diagnosis, StallCause } from '../../../verify/lab/diagnosis.js';
import type { ReportedFinding } from '../../../verify/lab/report.js';
import { DEFINITE_ERRORS, KEY_MISSING } from '../../../verify/lab/rules/history.js';

const SILENCE_MS = 3000;

export const STALL_ADVICE: Readonly<
  Record<StallCause, { readonly advice: string; readonly lesson: string }>
> = {
  'later-term-ignored': {
    advice:
      'The leader keeps hearing of a later term, and still leads. A node takes over a higher term from any request or reply, and becomes a follower (section 5.1).',
    lesson: 'deposed-leader',
  },
  'same-append-refused': {
    advice:
      'A follower keeps refusing the same prevLogIndex. After a refusal, a leader lowers nextIndex for that follower and tries again (section 5.3).',
    lesson: 'log-repair',
  },
  'not-committed': {
    advice:
      "A majority has entries of the leader's term, but leaderCommit does not advance. Update matchIndex with each success, and count the leader itself towards the majority (section 5.3).",
    lesson: 'election',
  },
  'votes-unused': {
    advice:
      'Candidates get the votes of a majority, but none sends AppendEntries. Count the vote of the candidate itself, and lead as soon as more than half of all nodes agree (section 5.2).',
    lesson: 'election',
  },
  'shorter-log-refused': {
    advice:
      'Votes are refused to a candidate whose log is shorter, but ends in a later term. Compare the last terms first, and the lengths only if those are equal (section 5.4.1). Also check that votedFor is cleared in a new term.',
    lesson: 'figure-7',
  },
  'free-vote-refused': {
    advice:
      "Nodes refuse their vote although they have not voted in that term, and the candidate's log is not behind. Clear votedFor when the term rises, and accept a log that equals your own (section 5.2).",
    lesson: 'split-vote',
  },
  'voter-never-stands': {
    advice:
      'A node keeps refusing its vote, but never stands itself. A refused RequestVote must not reset the election timer, and a leader that steps down needs that timer again (section 5.2).',
    lesson: 'election',
  },
  'split-votes': {
    advice:
      'The nodes keep standing in the same term, so the votes split. Draw a new random election timeout each time, from a range that is much longer than a round trip (section 5.2).',
    lesson: 'split-vote',
  },
  unanswered: {
    advice:
      'Requests arrive, but no reply comes back. Answer RequestVote and AppendEntries also when you refuse them, and send the reply to their src.',
    lesson: 'election',
  },
  'nobody-stands': {
    advice:
      'No leader is heard, yet no node that could win asks for votes. The election timer must also run in a candidate, and in a leader that has stepped down. Start it again each time that it fires (section 5.2).',
    lesson: 'split-vote',
  },
};

export function standingLines({ standings }: Diagnosis): string[] {
  if (standings.every(({ role }) => role === null)) return [];
  return standings.map(({ absence, node, role, silentMs, term }) =>
    [
      role === null ? `${node}: role unknown` : `${node}: ${role} in term ${term}`,
      ...(absence === null ? [] : [absence]),
      ...(role !== null && silentMs > SILENCE_MS ? [`silent for ${durationText(silentMs)}`] : []),
    ].join(', '),
  );
}

/** For a history that is not linearizable. Null if the answers point to nothing in particular. */
export function answerAdvice({ evidence, fault, isAnsweredAlone }: ReportedFinding): string | null {
  const bodies = evidence.flatMap(({ message: { reading } }) =>
    reading.kind === 'client' ? [reading.body] : [],
  );
  const answer = bodies.at(-1) ?? {};
  const asked = bodies.find((body) => body.in_reply_to === undefined && body.msg_id === answer.in_reply_to);
  const writes = bodies.filter((body) => body !== asked && (body.type === 'write' || body.type === 'cas'));
  const source = writes.find(({ to, value }) => (value ?? to) === (asked?.from ?? answer.value));
  const code = source && bodies.find((body) => body.in_reply_to === source.msg_id)?.code;
  if (answer.type !== 'error' && DEFINITE_ERRORS.includes(code))
    return `A request was refused with error ${code}, and took effect all the same. That code promises that nothing has happened. An entry may still be committed after its leader has stepped down, so then answer with error 13, or not at all.`;
  if (answer.code === KEY_MISSING && writes.some(({ to, value }) => (value ?? to) === 0))
    return 'The key had the value 0. Test whether a key exists, not whether its value counts as true.';
  if (asked?.type === 'cas')
    return 'A cas succeeds only if the key has the value "from" when its entry is applied. Otherwise it changes nothing, and gets error 22, or 20 if the key does not exist.';
  if (asked?.type !== 'read') return null;
  if (isAnsweredAlone)
    return 'The read was answered without a reply from any follower. Put reads into the log too: a leader may have been replaced without knowing it.';
  if (fault === 'leader-away')
    return 'The new leader did not know a write that the old one had acknowledged. Acknowledge only what is committed. Before a new leader answers a read, it must commit an entry of its own term, and apply all entries before that one.';
  if (fault !== 'rejoin' && fault !== 'isolated-leader') return null;
  const isUnanswered = writes.some(({ msg_id: id }) => !bodies.some((body) => body.in_reply_to === id));
  return isUnanswered
    ? 'A read shows a write that was never acknowledged, and that other answers do not show. Apply an entry only once commitIndex has reached it, also as a follower.'
    : 'A write was acknowledged, and then lost. Answer only once its entry is committed, and check that the entry at that index is still the same: a later leader may have replaced it.';
}

/** For a new leader that announces an older term's entry before any reply has shown it. */
export function inheritedCommitAdvice(finding: ReportedFinding): string | null {
  const append = finding.evidence.at(-1)?.message.reading;
  if (finding.kind !== 'commit-by-majority' || finding.holders.length > 1 || append?.kind !== 'append')
    return null;
  const isInherited =
    finding.index <= (append.prevLogIndex ?? -1) && (append.prevLogTerm ?? append.term) < append.term;
  return isInherited
    ? 'This entry is from an earlier term, and no leader had committed it. A follower raises commitIndex only to the lower of leaderCommit and its last new entry. A new leader keeps its commitIndex, and begins with a matchIndex of 0.'
    : null;
}

/** A program that leaves out zeros lacks some fields at first, so only a log that is never compared counts. */
export function lackAdvice({ missingFields }: ReportedFinding): string {
  return missingFields.includes('prevLogIndex') && missingFields.includes('prevLogTerm')
    ? `Of the fields of Figure 2, the messages so far lack ${listed(missingFields)}. Raft needs them to keep the logs equal (sections 5.3 and 5.4.1).`
    : '';
}

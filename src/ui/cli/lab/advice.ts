/** The advice that depends on what the messages show, and not only on the kind of a finding. */
import { listed } from '../../../base/text/count.js';
import { durationText } from '../../../base/text/duration.js';
import type { Diagnosis, StallCause } from '../../../verify/lab/diagnosis.js';
import type { ReportedFinding } from '../../../verify/lab/reported-finding.js';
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
export function answerAdvice({ evidence, isAnsweredAlone }: ReportedFinding): string | null {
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
  // No node can have had a value that nobody has written.
  if (answer.type === 'cas_ok' && source === undefined)
    return 'A cas succeeds only if the key has the value "from" when its entry is applied. Otherwise it changes nothing, and gets error 22, or 20 if the key does not exist.';
  if (!isAnsweredAlone) return null;
  return asked?.type === 'cas'
    ? 'The cas was answered without a reply from any follower. Put every cas into the log, also one that seems to fail, and compare when its entry is applied: a leader may have been replaced without knowing it.'
    : 'The read was answered without a reply from any follower. Put reads into the log too: a leader may have been replaced without knowing it.';
}

/** For a follower that has lost entries. */
export function snapshotAdvice({ evidence, kind, node }: ReportedFinding): string | null {
  return kind === 'keep-acknowledged' && evidence.some(({ message }) => message.reading.kind === 'snapshot')
    ? `In between, ${node} got a snapshot that ends before this entry. Ignore a snapshot that does not go beyond commitIndex. If the log has the last entry of a snapshot, keep the entries that follow it (Figure 13).`
    : null;
}

/** A program that leaves out zeros lacks some fields at first, so only a log that is never compared counts. */
export function lackAdvice({ missingFields }: ReportedFinding): string {
  return missingFields.includes('prevLogIndex') && missingFields.includes('prevLogTerm')
    ? `Of the fields of Figure 2, the messages so far lack ${listed(missingFields)}. Raft needs them to keep the logs equal (sections 5.3 and 5.4.1). If you call them differently, name them with --fields.`
    : '';
}

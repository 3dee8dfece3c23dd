/** Explains a finding by the step that has caused it. Where that step has several possible reasons, the advice says so. */
import type { ReportedFinding } from '../../../verify/lab/reported-finding.js';
import { requestText } from '../../../verify/lab/rules/history.js';
import type { Suspect } from '../../../verify/lab/suspects.js';

/** Each part replaces that of the finding's usual explanation. */
interface SuspectText {
  readonly title?: string;
  readonly section?: string;
  readonly lesson?: string;
  readonly what?: string;
  readonly advice?: string;
}

const FOLLOWER_COMMIT =
  'A follower raises commitIndex only after it has accepted and stored an AppendEntries, and only to the lower of leaderCommit and the last entry of that request.';
const OF_LOGS = { section: '5.3', lesson: 'log-repair' };

/** `harm`: the sentences on what was found. */
export function suspectText(finding: ReportedFinding, harm: string): SuspectText {
  const { suspect } = finding;
  switch (suspect?.kind) {
    case 'high-match':
      return highMatchText(suspect, harm);
    case 'early-commit': {
      const heard =
        suspect.heard === null
          ? ''
          : ` As a follower, it had been sent a leaderCommit of at most ${suspect.heard}.`;
      return {
        ...OF_LOGS,
        title: 'A commit index covers only committed entries',
        what: `${suspect.node} already had the commit index ${'index' in finding ? finding.index : ''} when it began to lead, before any reply. No leader had committed that entry.${heard}`,
        advice: `The messages do not show when ${suspect.node} raised commitIndex. ${FOLLOWER_COMMIT} Neither an election nor a restart raises it.`,
      };
    }
    case 'stranded-write':
      return { advice: strandedAdvice(suspect) };
    case 'early-answer':
      return {
        advice: `${suspect.node} had just been elected, and answered before it had sent an entry of its own term. Until a leader has committed such an entry, its copy may lack committed writes. Put reads into the log too, and compare a cas only when its entry is applied.`,
      };
    default:
      return {};
  }
}

function highMatchText(
  { follower, isLogEnd, leader, reported, sent }: Suspect & { readonly kind: 'high-match' },
  harm: string,
): SuspectText {
  const what = `The follower ${follower} reported the index ${reported} with its success, but the requests of ${leader} had covered its log only up to ${sent}. ${harm}`;
  const rule =
    "matchIndex is prevLogIndex plus the number of entries in the request. The follower's log may go on beyond that, with entries of an older leader.";
  return isLogEnd
    ? { what, advice: `The messages do not show whether that field is meant as matchIndex. ${rule}` }
    : {
        ...OF_LOGS,
        title: 'A follower acknowledges only what it was sent',
        what,
        advice: `A follower must not report the end of its own log. ${rule}`,
      };
}

function strandedAdvice({ action, node, write }: Suspect & { readonly kind: 'stranded-write' }): string {
  const fate = `"${requestText(write)}" had reached neither a majority nor the next leader.`;
  switch (action) {
    case 'answered':
      return `${fate} ${node} acknowledged it all the same. Answer only once the entry of a request is committed.`;
    case 'answered-later':
      return `${fate} ${node} acknowledged it after it had become a follower. The messages do not show which entry it had applied then. ${FOLLOWER_COMMIT} Before it answers a waiting client, it checks that the entry at that index is still the same.`;
    case 'shown':
      return `${fate} ${node} has applied it all the same, and the messages do not show when. Apply an entry only once commitIndex has reached it, also as a follower. ${FOLLOWER_COMMIT}`;
  }
}

/**
 * Every rule that sets a harm aside. Only evidence clears a harm: the recording, the data, a place, or the kind of an error. A rule that
 * rests on a guess leaves it undecided. The names appear in reports and in files of accepted findings, so they must not change.
 */

export type Verdict = 'harm' | 'no harm' | 'undecided';

interface Rule {
  readonly verdict: Exclude<Verdict, 'harm'>;
  readonly sentence: string;
  /** For a guess: how the user can decide. */
  readonly check?: string;
}

const evidence = (sentence: string): Rule => ({ verdict: 'no harm', sentence });
const guess = (sentence: string, check: string): Rule => ({ verdict: 'undecided', sentence, check });

export const EXEMPTIONS = {
  'passed-on': evidence('The test failed with the injected error itself.'),
  'own-error': evidence('The application gave up the operation, and threw an error of its own.'),
  stopped: evidence('The program failed at the fault, and sent nothing more.'),
  'nothing-written': evidence('The call failed at once, and its write had indeed not happened.'),
  'own-request': evidence(
    'The test sends these requests itself, so they show nothing about the application.',
  ),
  'read-back': evidence('The test takes the element out itself, only to check a result.'),
  'separate-calls': evidence('The two requests belong to separate calls that the test makes.'),
  'usual-count': evidence('The write came again, but no more often than without faults.'),
  'begins-afresh': evidence('What the first write had done was undone before its repeat took effect.'),
  'stays-anyway': evidence('The key has no time to live without the fault either.'),
  healed: evidence('The key was left without a time to live, but the next call repairs that.'),
  'stored-again': evidence('The value that the client had taken out was stored again.'),
  'no-second-write': evidence('The second call did not follow its stale read with the same write.'),
  'same-data': evidence('The test passed, and the overlapping calls left the same data as without a fault.'),
  reserved: evidence('The key is named after an element that the caller has reserved for itself.'),
  'expected-key': evidence(
    'The application did not throw, and only the test expected the key that has expired.',
  ),
  'ordinary-miss': evidence('The test fails with the same error if the key expires before the whole call.'),
  'late-reply': evidence('The test also fails if the reply is merely late, so it depends on timing.'),
  'serial-order': evidence('The overlapping calls gave what one of their two serial orders gives.'),
  'not-repeated': evidence('That did not happen again when the test ran alone, so the test may be flaky.'),

  'logged-error': guess(
    'The error came up beside the failure, in a thread or in the output of a whole command.',
    'It is a bug if the caller never gets that error.',
  ),
  'error-in-assertion': guess(
    'An assertion failed, and its message seems to quote an error or an HTTP status 5xx.',
    'It is a bug unless that is how the application reports a failure to its caller.',
  ),
  'unknown-error': guess(
    'The test failed at the fault, but its adapter did not say what kind of error that was.',
    'It is a bug unless the application has thrown that error on purpose.',
  ),
  'test-helper': guess(
    'The requests come from a folder of tests, but from a file that has no tests.',
    'It is a bug if that file is part of the application.',
  ),
  'varying-count': guess(
    'The write changed data again, but the test also repeats it without faults, and not equally often.',
    'It is a bug if one operation has sent the write twice.',
  ),
  'same-call': guess(
    'The key was left without a time to live until the very same call came again, which may never happen.',
    'It is a bug if such keys can pile up.',
  ),
  'stays-closed': guess(
    'The client did not connect again, so the next test failed too, a second later.',
    'It is a bug unless only the tests set the client up that way, or it needs longer.',
  ),
  'serial-varies': guess(
    'The two calls do not always give the same result even if they run one after the other.',
    'It is a bug if no serial order can give what the overlap gave.',
  ),
  waited: guess(
    'One call waited for the other, which was held, and the test then did not end in time.',
    'It is a bug unless that call only waits long before it tries a lock again.',
  ),
  'cluster-failed': guess(
    'The cluster also failed in a way that was not injected, which may have caused the result.',
    'It is a bug if it comes again in a run without a note about the cluster.',
  ),
} as const;

export type Exemption = keyof typeof EXEMPTIONS;

export function clears(exemption: Exemption | null): boolean {
  return exemption !== null && EXEMPTIONS[exemption].verdict === 'no harm';
}

/** Returns the fields of an attempt whose harm this rule has set aside. */
export function exemptBy(exemption: Exemption): { verdict: Verdict; exemption: Exemption; note: string } {
  const { sentence, verdict } = EXEMPTIONS[exemption];
  return { verdict, exemption, note: sentence };
}

/**
 * Decides whether the application repairs a key that a fault has left without a time to live. The same operation must do so for another
 * client. A repair by the test's set-up, by another operation, or by the client that died proves nothing.
 */
import type { RecordedRequest } from '../../../contracts/recording/recording.js';
import type { BaselineTest } from '../record/baseline.js';
import { Callers } from '../record/callers.js';
import { claimsKey, commandsOf, commandsOn, hasEffect, hasResult, isScript } from '../requests.js';
import type { TestRun } from '../suite/suite-run.js';
import type { Harm } from './harm.js';

/** `run` had no fault, and began with the key as the fault had left it. Returns null if the harm stands. */
export function healingIn(
  run: TestRun,
  test: BaselineTest,
  { remedy, window }: Harm,
): 'healed' | 'same-call' | null {
  const opener = window?.story[0];
  if (window === undefined || opener === undefined) return null;
  const { key } = window;
  if ((run.lifetimes.get(key) ?? 'stays') === 'stays') return null;
  const flushes = ({ commands }: RecordedRequest): boolean =>
    commands.some((one) => hasEffect(one, 'flushes'));
  const repairs = (request: RecordedRequest): boolean =>
    hasResult(request) && commandsOn(request, key).some((one) => one.setsExpiry || hasEffect(one, 'deletes'));
  const onKey = run.recording.requests.filter((one) => flushes(one) || commandsOn(one, key).length > 0);
  const repair = onKey.find((one) => flushes(one) || repairs(one)) ?? onKey.find(isScript);
  if (repair === undefined || flushes(repair)) return null;

  const callers = new Callers(test, run);
  const call = onKey.slice(0, onKey.indexOf(repair)).filter((one) => !callers.areApart(one, repair));
  if (callers.isOfTest(repair)) return null;
  if (call.some(readsLifetime)) return 'healed';
  const again = call.findLast((one) => commandsOf(one) === commandsOf(opener));
  if (again === undefined) return null;
  // A read or a counter leaves nothing in the key by which the operation could tell one client from another.
  if (remedy === 'renew' || commandsOn(again, key).every((one) => hasEffect(one, 'adds'))) return 'healed';
  const isSameClient = again.digest === opener.digest;
  // The owner of a lock may recognize its own token, and go on to renew or release the lock.
  if (claimsKey(again)) return isSameClient && call.some(({ isWrite }) => !isWrite) ? null : 'healed';
  // Another client would come with another ID, and never touch this key.
  if (test.shaper(key).length > 1) return null;
  return isSameClient ? 'same-call' : 'healed';
}

function readsLifetime({ commands }: RecordedRequest): boolean {
  return commands.some(({ name }) => /^P?(?:TTL|EXPIRETIME)$/.test(name));
}

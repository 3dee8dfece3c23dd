/** Asks a second source if the first takes too long, and uses whichever answers first. */
import { ClientError } from '../api/client-error.js';

/**
 * The result of `first`, or, if that takes longer than `patienceMs`, the first answer of `first` or
 * `askSecond`. If both fail, the error of `first`. Neither promise may reject.
 */
export async function firstAnswer<Answer>(
  first: Promise<Answer | ClientError>,
  patienceMs: number,
  askSecond: () => Promise<Answer | ClientError>,
): Promise<Answer | ClientError> {
  if (await settlesWithin(first, patienceMs)) return first;
  const second = askSecond();
  return new Promise((resolve) => {
    let failures = 0;
    const take = (outcome: Answer | ClientError): void => {
      if (!(outcome instanceof ClientError)) resolve(outcome);
      else {
        failures += 1;
        if (failures === 2) resolve(first);
      }
    };
    void first.then(take);
    void second.then(take);
  });
}

function settlesWithin(promise: Promise<unknown>, ms: number): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(false), ms);
    void promise.then(() => {
      clearTimeout(timer);
      resolve(true);
    });
  });
}

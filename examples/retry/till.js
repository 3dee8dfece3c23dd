// A till keeps its total in the store, and tries again if anything goes wrong.
import { setTimeout as sleep } from 'node:timers/promises';

export async function retry(work) {
  for (;;) {
    try {
      return await work();
    } catch {
      await sleep(20);
    }
  }
}

/** The bug: a write whose reply was lost may have happened, and then the sale counts twice. */
export function addSale(redis, till, cents) {
  return retry(() => redis.incrby(till, cents));
}

/**
 * The fix: a write that takes effect only once, however often and however late it arrives. A total only grows and has one writer,
 * so if it is no longer the old one, an earlier try has succeeded.
 */
export async function addSaleOnce(redis, till, cents) {
  const total = await retry(() => redis.get(till));
  const condition = total === null ? ['NX'] : ['IFEQ', total];
  await retry(() => redis.set(till, Number(total) + cents, ...condition));
}

/** Like `Promise.all`, but fails only once all have ended, so that no write arrives after its key was discarded. */
export async function allEnded(pending: readonly unknown[]): Promise<void> {
  await Promise.all(pending).finally(() => Promise.allSettled(pending));
}

/** Loads `conf`, the library that stores the user's settings. */
import type Conf from 'conf';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * A dependency of `conf` ends the process at the first signal, even if there are other listeners, so an
 * interrupted command could not finish cleaning up. This removes its handlers.
 */
export async function loadConf(): Promise<typeof Conf> {
  const before = new Map(SIGNALS.map((signal) => [signal, process.rawListeners(signal)]));
  const module = await import('conf');
  for (const [signal, known] of before) {
    for (const listener of process.rawListeners(signal)) {
      if (!known.includes(listener)) process.removeListener(signal, listener as NodeJS.SignalsListener);
    }
  }
  return module.default;
}

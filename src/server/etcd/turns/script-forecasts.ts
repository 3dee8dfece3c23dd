/**
 * Guesses what a script will need, so that it can wait for its turn without running. It would have to run again in the turn anyway,
 * because other gateways change its keys meanwhile. A wrong guess costs some time or an unused lease.
 */
import { scriptTraits } from '../../../base/resp/catalog/scripts.js';
import type { ClientCommand } from '../../store/command.js';
import type { KeyNames } from '../keys/key-names.js';
import type { Trial } from '../trial.js';

const SCRIPTS_MAX = 64;
/** A time to live is no longer expected after this many runs without it. */
const MISSES_MAX = 8;

interface TimeToLive {
  readonly ttlMs: number;
  /** Whether the run before has used the same one. A script that sets fixed times has another in each run. */
  readonly isRepeated: boolean;
  misses: number;
}

export class ScriptForecasts {
  /** By the text of the script. */
  private readonly timesToLive = new Map<string, TimeToLive>();

  constructor(private readonly names: KeyNames) {}

  /** The keys that a script declares; none for any other command. */
  namesOf(command: ClientCommand): readonly string[] {
    if (command.kind !== 'single' || scriptOf(command) === undefined) return [];
    const words = command.arguments;
    return words
      .slice(3, 3 + Math.max(0, Number(words[2])))
      .map((key) => this.names.nameOf(command.database, key));
  }

  /** The time to live that the script will probably give to a key, as a queue does to the lock of each job. */
  ttlMsOf(command: ClientCommand): number | null {
    const known = this.timesToLive.get(scriptOf(command) ?? '');
    return known?.isRepeated && known.misses < MISSES_MAX ? known.ttlMs : null;
  }

  learn(command: ClientCommand, { changes, looked, nowMs }: Trial): void {
    const script = scriptOf(command);
    if (script === undefined) return;
    const known = this.timesToLive.get(script);
    if (known !== undefined) known.misses += 1;
    for (const [name, record] of changes) {
      if (!record?.expiresAtMs || record.expiresAtMs === looked.get(name)?.record?.expiresAtMs) continue;
      const ttlMs = record.expiresAtMs - nowMs;
      if (this.timesToLive.size >= SCRIPTS_MAX) this.timesToLive.clear();
      this.timesToLive.set(script, { ttlMs, isRepeated: ttlMs === known?.ttlMs, misses: 0 });
      return;
    }
  }
}

function scriptOf(command: ClientCommand): string | undefined {
  if (command.kind !== 'single') return undefined;
  const [name = '', text] = command.arguments;
  return scriptTraits(name)?.source === 'text' ? text : undefined;
}

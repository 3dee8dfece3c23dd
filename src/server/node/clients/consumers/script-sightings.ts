/** The sightings as the scripts that run on this node see them. */

import type { Sighting } from '../../../replica/contract/sightings.js';
import type { Invocation, WithSightings } from '../../../store/commands/scripts/interpreter.js';
import { QUIET_POLLS_VERSION } from '../../../store/revised-commands.js';
import type { ClientServerOptions } from '../context/server-context.js';
import { withSightings } from './sighted-replies.js';

export function sightingsForScripts({
  information,
  sightings,
}: Pick<ClientServerOptions, 'information' | 'sightings'>): WithSightings {
  /** By the words of their request. A script that loses a race runs again, and must then find the consumers that it has deleted. */
  const runs = new WeakMap<object, { readonly run: Invocation; readonly forgotten: Sighting[] }>();
  return (call, run, read) => {
    if (information.clusterVersion() < QUIET_POLLS_VERSION) return call.reply;
    let latest = runs.get(run.commandArguments);
    if (latest?.run !== run) {
      for (const sighting of latest?.forgotten ?? []) sightings.restore(sighting);
      latest = { run, forgotten: [] };
      runs.set(run.commandArguments, latest);
    }
    const { forgotten } = latest;
    return withSightings(sightings, call, sightings.nextMs(), read, (sighting) => forgotten.push(sighting));
  };
}

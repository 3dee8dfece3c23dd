/** Tells a script that has failed, and keeps its writes, from one that the cluster has rejected. */

import { UserError } from '../../base/errors/user-error.js';
import { describedCommand } from '../../base/resp/catalog/catalog.js';
import type { ErrorReply } from '../../base/resp/reply.js';
import { toReadable } from '../../base/text/printable.js';

/** The errors with which a script does not start, or is stopped and undone. Any other may come from the script itself. */
const SCRIPT_WITHOUT_EFFECT =
  /^(?:NOSCRIPT No matching|CROSSSLOT Keys|ERR (?:Error compiling script|Number of keys|wrong number of arguments for 'eval|unknown command|the script .* changed nothing$))/;
/** Ends an error that a running script has raised. */
const PLACE_IN_SCRIPT = / script: [\da-f]{40}, on .*\.$/;

/** Null unless `reply` may be the failure of a script that has already written. `name` is the command that was sent. */
export function failedScript(reply: ErrorReply, name: string, code: string): UserError | null {
  const script = describedCommand(name)?.script;
  if (script === undefined || script.isReadOnly) return null;
  if (SCRIPT_WITHOUT_EFFECT.test(reply.message) && !PLACE_IN_SCRIPT.test(reply.message)) return null;
  return new UserError(
    code,
    `The script failed: ${toReadable(reply.detail)}`,
    'Anything that it wrote before the error is kept. Check its keys before you run it again.',
  );
}

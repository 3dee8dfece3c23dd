/** Reports the failures that this node causes applications; see `contracts/journal/incident-file.ts`. It sees no successful request. */

import { scriptTraits } from '../../../base/resp/catalog/scripts.js';
import type { ErrorReply } from '../../../base/resp/reply.js';
import { REDIS_ERRORS } from '../../../contracts/faults/command-rule.js';
import { isForEveryNode } from '../../../contracts/faults/node-fault.js';
import type { SavedFault } from '../../../contracts/faults/saved-fault.js';
import { TOOL_COMMANDS } from '../../../contracts/faults/tool-commands.js';
import type { TlsMistake } from '../../../contracts/report/tls-mistakes.js';
import type { FailureKind, IncidentSink } from '../host.js';
import type { ObservedRequest } from './request-observer.js';

const OUTAGE_CODES: ReadonlySet<string | null> = new Set(['CLUSTERDOWN', 'TRYAGAIN', 'UNKNOWNOUTCOME']);
/** etcd is full, denies the gateway's user, or is another cluster. */
const REFUSAL_CODES: ReadonlySet<string | null> = new Set(['OOM', 'NOPERM', 'MISCONF']);
const INJECTED: ReadonlySet<string> = new Set(Object.values(REDIS_ERRORS));
/** Errors come from other nodes as text, so only their words can tell them apart. */
const SCRIPT_TIME = /^ERR the script ran for more than|^TRYAGAIN another call of this script/;
const LIMIT = /^TRYAGAIN (?:too many \w+ replies|the request still needed)/;
/** A script may return any code. conclave's errors also say what became of the request, or how long it waited. */
const OWN_WORDS = /nothing was (?:done|changed)|may or may not|within \d+ ms/i;

export class NodeIncidents {
  /** Null until this process has said either, since its faults may have ended while the node was down. */
  private hasFaults: boolean | null = null;

  constructor(
    private readonly file: IncidentSink,
    private readonly node: string,
  ) {}

  requestFailed({ client, specification }: ObservedRequest, error: ErrorReply): void {
    if (client.isTool || specification === null || TOOL_COMMANDS.has(specification.name)) return;
    const kind = kindOf(specification.name, error);
    if (kind !== null)
      this.file.report(kind, `${this.node} answered ${specification.name} with "${error.message}"`);
  }

  /** `action` continues a sentence that begins with this node. `client` is null if it has not been accepted. */
  limitReached(client: { readonly isTool: boolean; readonly isProbe: boolean } | null, action: string): void {
    if (!client?.isTool && !client?.isProbe) this.file.report('limit', `${this.node} ${action}`);
  }

  refusedTls(): void {
    this.file.report('tls', 'unwanted TLS' satisfies TlsMistake);
  }

  /** Faults that only imitate the failures of Redis leave the cluster healthy, so they explain no outage. */
  faultsChanged(faults: readonly SavedFault[]): void {
    const hasFaults = faults.some(({ parts }) => !parts.every(isForEveryNode));
    if (hasFaults !== this.hasFaults) this.file.mark(hasFaults ? 'begin' : 'end', `faults ${this.node}`);
    this.hasFaults = hasFaults;
  }
}

/** Whether the node could not serve a request that was in order. An injected error, or one that a script has made up, is not that. */
export function isOwnFailure(command: string, error: ErrorReply): boolean {
  const { code, message } = error;
  if (!REFUSAL_CODES.has(code)) return kindOf(command, error) !== null;
  return !INJECTED.has(message) && (scriptTraits(command) === undefined || OWN_WORDS.test(message));
}

function kindOf(command: string, { code, message }: ErrorReply): FailureKind | null {
  if (SCRIPT_TIME.test(message)) return 'script';
  if (!OUTAGE_CODES.has(code) || INJECTED.has(message)) return null;
  if (scriptTraits(command) !== undefined && !OWN_WORDS.test(message)) return null;
  return LIMIT.test(message) ? 'limit' : 'outage';
}

/** The commands that applications send to any node of a cluster, in the order in which their reports arrive. */

import { pause } from '../../base/host/waiting.js';
import type { ErrorReply, Reply } from '../../base/resp/reply.js';
import { processName, senderName } from '../../contracts/members/proxy-name.js';
import type { NodeAddress } from '../api/backend.js';
import { ClientError } from '../api/client-error.js';
import type { EventStream, FollowedCommands } from '../api/observer.js';
import type { ClusterAccess } from './connect-to-node.js';
import { followFeed } from './follow-feed.js';
import { parseSeenCommand } from './parse-event.js';

const ANSWER_TIMEOUT_MS = 1000;
/** A node that has restarted is followed again before it serves, which needs a leader. */
const RECONNECT_PAUSE_MS = 100;

/** See `FollowedCommands.onNotice`. */
interface Notice {
  readonly text: string;
  readonly gap: string;
}

/** Nodes that are down join when they are back. Ends only with `close`, or if a password is wrong. */
export class ClusterCommands implements EventStream {
  readonly ended: Promise<void>;
  private end: (error?: unknown) => void = () => {};
  /** What ends the following of each member, by its name and address. */
  private readonly nodes = new Map<string, AbortController>();

  constructor(private readonly options: FollowedCommands) {
    this.ended = new Promise((resolve, reject) => {
      this.end = (error) => {
        for (const node of this.nodes.values()) node.abort();
        if (error === undefined) resolve();
        else reject(error);
      };
    });
  }

  /** Follows these members from now on. Resolves once each new one has answered or failed to. */
  async change(access: ClusterAccess): Promise<void> {
    const members = new Map(access.members.map((one) => [`${one.id} ${one.clientPort}`, one]));
    for (const [key, node] of this.nodes) {
      if (members.has(key)) continue;
      node.abort();
      this.nodes.delete(key);
    }
    const added = [...members].filter(([key]) => !this.nodes.has(key));
    await Promise.all(
      added.map(([key, member]) => {
        const closing = new AbortController();
        this.nodes.set(key, closing);
        return new Promise<void>(
          (tried) => void this.follow(member, access, closing.signal, tried).catch(this.end).finally(tried),
        );
      }),
    );
  }

  close(): void {
    this.end();
  }

  private async follow(
    member: NodeAddress,
    access: ClusterAccess,
    signal: AbortSignal,
    tried: () => void,
  ): Promise<void> {
    const { id } = member;
    let last: Notice | null = null;
    const note = (problem: Notice | null): void => {
      const { text, gap } = problem ?? resumptionOf(processName(id));
      if (problem?.text !== last?.text && !signal.aborted) this.options.onNotice(text, gap);
      if (!signal.aborted) this.options.onState?.(id, problem === null);
      last = problem;
      tried();
    };
    while (!signal.aborted) {
      const refusal = await this.followOnce(member, access, signal, () => note(null)).catch(
        (error: unknown) => {
          if (signal.aborted || (error instanceof ClientError && error.code !== 'WRONG_PASSWORD'))
            return null;
          throw error;
        },
      );
      note(problemOf(processName(id), refusal));
      await pause(access.host, refusal === null ? RECONNECT_PAUSE_MS : ANSWER_TIMEOUT_MS, signal);
    }
  }

  /** One connection, from its opening to its end. Returns the error of a node that refuses. */
  private followOnce(
    member: NodeAddress,
    { cluster, host, password }: ClusterAccess,
    signal: AbortSignal,
    began: () => void,
  ): Promise<ErrorReply | null> {
    const { onSeen, perSecondMax } = this.options;
    const push = (items: readonly Reply[]): void => {
      const seen = parseSeenCommand(items[1]);
      if (seen !== null) onSeen({ ...seen, node: senderName(seen.node) });
    };
    const rate = perSecondMax === undefined ? [] : [String(perSecondMax)];
    const options = { cluster, host, password, signal, timeoutMs: ANSWER_TIMEOUT_MS };
    return followFeed(member, options, ['TRACE', 'COMMANDS', ...rate], push, began);
  }
}

function problemOf(id: string, refusal: ErrorReply | null): Notice {
  if (refusal === null)
    return {
      text: `${id} does not answer. Its commands are shown when it does.`,
      gap: `${id} did not answer.`,
    };
  return {
    text: `${id} does not report its commands: ${refusal.message}`,
    gap: `${id} did not report its commands: ${refusal.message}`,
  };
}

function resumptionOf(id: string): Notice {
  return { text: `${id} answers, and its commands are shown.`, gap: `${id} was silent until here.` };
}

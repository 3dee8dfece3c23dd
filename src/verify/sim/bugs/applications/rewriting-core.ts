/** A core whose node applies other commands than those in its log, which itself stays right. */
import type { Effects } from '../../../../protocols/consensus/effects.js';
import { EntryKind, LogEntry } from '../../../../protocols/consensus/types.js';
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { MakeRaftCore } from '../../../../server/replica/engines/raft/raft-replica.js';
import { commandTime, decodeCommand, encodeCommand } from '../../../../server/store/codec/command-codec.js';
import type { WriteCommand } from '../../../../server/store/command.js';

type Rewrite = (command: WriteCommand, entry: LogEntry, core: RaftCore) => WriteCommand;

export function rewritingCore(
  rewrite: Rewrite,
  timeOf: (payload: Uint8Array) => number = commandTime,
): MakeRaftCore {
  class Rewrites extends RaftCore {
    override takeEffects(): Effects<RaftMessage> {
      const effects = super.takeEffects();
      return { ...effects, committed: effects.committed.map((entry) => this.rewritten(entry)) };
    }

    private rewritten(entry: LogEntry): LogEntry {
      const { data, index, kind, term } = entry;
      if (kind !== EntryKind.Command) return entry;
      const command = rewrite(decodeCommand(data).command, entry, this);
      return new LogEntry(index, term, kind, encodeCommand(command, timeOf(data)));
    }
  }
  return (options, recovered) => new Rewrites(options, recovered);
}

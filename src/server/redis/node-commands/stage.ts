/** STAGE BEGIN | BEGINDB | PART | COMMIT | CANCEL | HOLD, for `conclave rewind`. The store does the work: see `store/rewind/handlers.ts`. */

import { type BinaryString, ErrorReply, OK } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { ENGINES, hasPast } from '../../../contracts/report/engines.js';
import type { DataMemory } from '../../replica/contract/engine.js';
import { type SingleCommand, singleCommand } from '../../store/command.js';
import { commandFor } from '../../store/revised-commands.js';
import { RewindCommand } from '../../store/rewind/names.js';
import type { NodeBehaviour } from '../context/node-command.js';
import type { UsesServer } from '../context/server-context.js';

/** If the tool is killed, the clients of this node can write again after this time. */
const HOLD_MS = 2000;

const NO_PAST = new ErrorReply('NOTSUPPORTED only Raft without shards keeps a key history');
const TOO_MUCH = new ErrorReply("OOM after the rewind, the keys would take more than 'maxmemory'");

export const stage: NodeBehaviour<UsesServer<'engine' | 'pause' | 'sightings'>> = {
  run: ({ server: { engine, pause, sightings } }, words, answer) => {
    if (upperCase(words[1] ?? '') === 'HOLD') {
      pause.holdWrites(words[2] === 'ON' ? HOLD_MS : 0);
      answer(OK);
      return;
    }
    const { kind, memory, shards } = engine;
    const canStage = hasPast({ traits: ENGINES[kind], sharding: shards }) && memory !== null;
    const command = canStage ? stageCommand(words, memory) : NO_PAST;
    if (command instanceof ErrorReply) answer(command);
    else
      engine.write(command, (reply) => {
        // A consumer that has found nothing is in no revision, and may have come after the point.
        if (command.arguments[0] === RewindCommand.Commit && typeof reply === 'number') sightings.forgetAll();
        answer(reply);
      });
  },
};

/**
 * The stage does not count as data, or a full cluster could not take back the writes that have filled it. So the limit on memory is
 * checked here: for the keys that the rewind will leave, and once more for the stage by itself. A plan has at most the keys of the point
 * and the names of the present ones, and either may fill the memory.
 */
export function stageCommand(
  [, subcommand = '', id = '', number = '', ...rest]: readonly BinaryString[],
  { dataBytes, dataBytesMax }: DataMemory,
): SingleCommand | ErrorReply {
  switch (upperCase(subcommand)) {
    // The plan for one database has a subcommand of its own, so that it never reaches a node that cannot read it.
    case 'BEGINDB':
    case 'BEGIN':
      return Number(number) > Math.max(dataBytesMax - dataBytes, 0)
        ? TOO_MUCH
        : singleCommand([RewindCommand.Begin, id, ...rest]);
    case 'PART': {
      const stageBytesMax = 2 * Math.max(dataBytes, dataBytesMax);
      return singleCommand([RewindCommand.Part, id, number, String(stageBytesMax), rest.join('')]);
    }
    case 'COMMIT':
      return commandFor(0, [RewindCommand.Commit, id, number, ...rest]);
    default:
      return singleCommand([RewindCommand.Cancel, id]);
  }
}

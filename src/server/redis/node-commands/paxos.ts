/** PAXOS STATUS | REGISTER key | HELP. */

import { type BinaryString, ErrorReply, type Reply, SimpleString } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { shownBallot } from '../../../contracts/members/proxy-name.js';
import { writeFields } from '../../../contracts/report/fields.js';
import { PAXOS_FIELDS, REGISTER_FIELDS } from '../../../contracts/report/paxos-report.js';
import type { Acceptance } from '../../../protocols/paxos/register.js';
import type { InspectedAcceptor } from '../../replica/contract/engine.js';
import { shownContent } from '../../store/single-key.js';
import type { NodeBehaviour } from '../context/node-command.js';
import type { Uses } from '../context/server-context.js';
import { answerAboutMembers, MEMBER_HELP } from './members.js';
import { processReport, type Reporter, shownStatus } from './process-report.js';

const HELP: readonly string[] = [
  'PAXOS STATUS: the state of this node: its ballots, its acceptor, and its rounds since it started.',
  'PAXOS REGISTER key: what the acceptor of each node has promised and accepted for a key. Changes nothing.',
  'Its field "chosen" says that a majority accepted that ballot. A higher ballot may have replaced the value since.',
  ...MEMBER_HELP.paxos,
];

const NO_PAXOS = {
  raft: new ErrorReply(
    'NOTSUPPORTED this cluster runs Raft: all keys share one log and have no ballots. See RAFT HELP',
  ),
  etcd: new ErrorReply('NOTSUPPORTED this cluster keeps its data in etcd, which runs Raft. See ETCD HELP'),
};

export const paxos: NodeBehaviour<Reporter & Uses<'database' | 'isProbe' | 'isTool'>> = {
  run: (client, [, subcommand = '', ...rest], answer) => {
    const [key = ''] = rest;
    const { engine } = client.server;
    if (engine.kind !== 'paxos') {
      answer(NO_PAXOS[engine.kind]);
      return;
    }
    if (answerAboutMembers(client, engine, upperCase(subcommand), rest, answer)) return;
    switch (upperCase(subcommand)) {
      case 'STATUS':
        answer(
          writeFields(PAXOS_FIELDS, shownStatus({ ...engine.status(), ...processReport(client) }, client)),
        );
        return;
      case 'REGISTER':
        engine.inspect(client.database, key, (acceptors) => answer(acceptors.map(describeAcceptor)));
        return;
      default:
        answer(HELP.map((line) => new SimpleString(line)));
    }
  },
};

/** An acceptor that does not know the key has promised and accepted nothing. */
function describeAcceptor({ node, said }: InspectedAcceptor): Reply {
  const register = said?.register ?? null;
  const accepted = register?.accepted ?? null;
  return writeFields(REGISTER_FIELDS, {
    node,
    hasAnswered: said !== null,
    promised: register === null ? null : shownBallot(register.promised),
    accepted: accepted === null ? null : shownBallot(accepted.ballot),
    isChosen: register?.isChosen ?? false,
    isTombstone: accepted !== null && accepted.value.state === null,
    value: shownValue(accepted),
  });
}

function shownValue(accepted: Acceptance | null): BinaryString | null {
  const state = accepted?.value.state ?? null;
  return state === null ? null : shownContent(state);
}

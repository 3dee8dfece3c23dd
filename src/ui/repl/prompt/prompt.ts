/** Formats the prompt: the cluster, its leader and its term. */

import { formatCount } from '../../../base/text/count.js';
import type { Paint } from '../../../base/text/paint.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import type { PromptFacts } from '../session/session.js';

/** For example `default [n1 term 3]> ` or `default [16 shards]> `; ends with a space. */
export function formatPrompt(facts: PromptFacts, paint: Paint): string {
  const { cluster, database, inTransaction, lost } = facts;
  const selected = database === 0 ? '' : ` db ${database}`;
  const intact = inTransaction ? paint('yellow', '(MULTI)') : '';
  const transaction = lost === undefined ? intact : paint('red', `(${inTransaction ? 'MULTI' : lost} lost)`);
  return `${paint('bold', cluster)} [${leaderText(facts, paint)}]${selected}${transaction}> `;
}

function leaderText(facts: PromptFacts, paint: Paint): string {
  const { engine, exists, isPending, leader, quorum, shards, term } = facts;
  if (isPending) return paint('dim', 'connecting');
  if (!exists) return paint('yellow', 'not created');
  if (shards !== undefined) {
    const all = formatCount(shards.all, 'shard');
    return shards.leaderless === 0
      ? paint('green', all)
      : paint('red', `${all}, ${shards.leaderless} without a leader`);
  }
  if (engine !== null && !ENGINES[engine].hasLeader) {
    return quorum ? paint('green', engine) : paint('red', `${engine}, no quorum`);
  }
  if (facts.leaderUnknown) return `leader unknown, term ${term}`;
  if (leader === null) return paint('red', term === null ? 'no answer' : `no leader, term ${term}`);
  return `${paint('green', leader)} term ${term}`;
}

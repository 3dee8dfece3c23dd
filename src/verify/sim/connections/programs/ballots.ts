/** A program that follows the ballots of a Paxos node, as the dashboard does, while it writes a key there. */

import type { Reply } from '../../../../base/resp/reply.js';
import { TEMPORARY_CODES, unanswered } from '../../../../cluster/api/client-error.js';
import { followFeed } from '../../../../cluster/client/follow-feed.js';
import { parseBallotFact } from '../../../../cluster/client/parse-event.js';
import type { BallotFact } from '../../../../contracts/trace/ballots/ballot-fact.js';
import type { Client, ClientWorld } from '../clients/client.js';
import { Actor, ANSWER_MS_MAX } from './actor.js';

const PAUSE_MS_MAX = 600;
const NAME = 'tools see the application';

export function startBallots(world: ClientWorld): readonly Client[] {
  const actor = new Actor(world, 'ballots');
  let rounds = 0;
  actor.repeat(PAUSE_MS_MAX, async () => {
    const { access, nowMs, random } = actor;
    rounds += 1;
    const value = `v${rounds}`;
    const facts: BallotFact[] = [];
    const member = random.pick(access.members);
    const stop = new AbortController();
    const options = { ...access, timeoutMs: ANSWER_MS_MAX, signal: stop.signal };
    const push = ([, text]: readonly Reply[]): void => {
      const fact = parseBallotFact(text);
      if (fact !== null) facts.push(fact);
    };
    const isFollowed = await new Promise<boolean>((resolve) => {
      const feed = followFeed(member, options, ['TRACE', 'BALLOTS'], push, () => resolve(true));
      actor.spawn(feed.catch(unanswered).then(() => resolve(false)));
    });
    const keys = actor.openKeys({ members: () => [member] });
    const isDone = await actor.call(
      ['SET', 'balloted'],
      () => keys.put('balloted', value, {}),
      TEMPORARY_CODES,
    );
    await actor.sleep(PAUSE_MS_MAX);
    // Under load, a node reports only a sample.
    const isOwed = (): boolean =>
      isFollowed && isDone === true && actor.wasCalmSince(nowMs) && !facts.some(({ isSample }) => isSample);
    const isShown = (fact: BallotFact): boolean => fact.type === 'request' && fact.value === value;
    await actor.eventually(NAME, () =>
      isOwed() && !facts.some(isShown) ? `saw no ballot for ${value}` : null,
    );
    stop.abort();
    keys.close();
  });
  return [actor];
}

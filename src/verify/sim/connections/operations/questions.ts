/** Asks the past what `get --at`, `backup --at`, `revisions` and `diff` ask, and compares its answers with the model. */
import type { Random } from '../../../../base/random/random.js';
import { type Past, withPast } from '../../../../cluster/api/past.js';
import type { Element } from '../../../../contracts/archive/elements.js';
import type {
  KeyDifference,
  KeyScope,
  Moment,
  Point,
  RevisionEvent,
} from '../../../../contracts/past/past.js';
import type { Change } from '../../../../server/store/changes/change.js';
import { hasWrongClocks } from '../../plan.js';
import { isAlone } from './kept-past.js';
import { differing, isInScope, type ModelKey, nameOf, OWN_PREFIX, stateOf, viewOf } from './key-states.js';
import { DATABASES, drawKey } from './key-writer.js';
import { demand, type Site } from './site.js';
import { type Terminal, TIMEOUT_MS } from './terminal.js';

const KEYS = 'the past is what was';
const LISTS = 'lists of changes are true';
const QUESTIONS = 24;
const ENDINGS: readonly RevisionEvent[] = ['deleted', 'renamed', 'moved'];

export async function askQuestions(site: Site, terminal: Terminal): Promise<void> {
  const random = site.world.random.of(terminal.name);
  const backend = { past: () => site.open(terminal, { timeoutMs: TIMEOUT_MS }) };
  await withPast(backend, { timeoutMs: TIMEOUT_MS }, async (past) => {
    let present = await past.refresh();
    for (let left = QUESTIONS; left > 0; left -= 1) {
      if (random.chance(0.05)) await terminal.sleep(random.pick([10, 1000]));
      const first = site.drawPoint(random);
      const drawn = [first, random.chance(0.4) ? soonAfter(first, random) : site.drawPoint(random)] as const;
      const [since, later] = random.chance(0.9) ? inOrder(site, drawn) : drawn;
      const until = random.chance(0.2) ? undefined : later;
      if (random.chance(0.2)) present = await past.refresh();
      const scope = drawScope(random);
      const asked = new Questions(site, past, random, present);
      const answer = random.pick([
        () => asked.keysAt(since),
        () => asked.revisions(scope, random.chance(0.3) ? undefined : since, until),
        () => asked.differences(scope, since, until),
        () => asked.differences(scope, since, until),
      ]);
      await answer().catch((error: unknown) => site.excuse(terminal, error, [since, until]));
    }
  }).catch((error: unknown) => site.excuse(terminal, error, []));
}

function soonAfter(point: Point, random: Random): Point {
  return 'revision' in point
    ? { revision: point.revision + random.integer(0, 3) }
    : { timeMs: point.timeMs + random.pick([5, 100, 500]) };
}

function inOrder({ model }: Site, [one, other]: readonly [Point, Point]): readonly [Point, Point] {
  const timeOf = (point: Point): number =>
    'timeMs' in point ? point.timeMs : (model.between(0, point.revision).at(-1)?.timeMs ?? 0);
  return timeOf(one) <= timeOf(other) ? [one, other] : [other, one];
}

function drawScope(random: Random): KeyScope {
  const names = random.pick([
    { key: drawKey(random) },
    { pattern: `${drawKey(random)}*` },
    { pattern: `${OWN_PREFIX}*` },
    { pattern: `${OWN_PREFIX}*` },
  ]);
  return random.chance(0.3) ? { ...names, database: random.pick(DATABASES) } : names;
}

class Questions {
  constructor(
    private readonly site: Site,
    private readonly past: Past,
    private readonly random: Random,
    private readonly present: number,
  ) {}

  async keysAt(point: Point): Promise<void> {
    const { past, random, site } = this;
    const { keyCount, ...moment } = await past.open(point);
    await this.checkMoment(moment, point);
    const pieces: Uint8Array[] = [];
    for (let piece = await past.copy(); piece !== null; piece = await past.copy()) pieces.push(piece);
    const expected = viewOf(site.model.stateAt(moment.revision), {}, moment.timeMs);
    const wrong = differing(viewOf(stateOf(pieces), {}, moment.timeMs), expected);
    demand(
      wrong.length === 0,
      KEYS,
      `revision ${moment.revision} has other keys than the nodes had: ${wrong.join(', ')}`,
    );
    const isCountKnown = isAlone(site.world.plan) && !site.world.isEnding();
    demand(
      isCountKnown ? keyCount === expected.size : keyCount >= expected.size,
      KEYS,
      `revision ${moment.revision} counts ${keyCount} keys, but had ${expected.size}`,
    );

    const database = random.pick(DATABASES);
    const { keys, moment: read } = await past.keysAt(point, database);
    const alive = [...viewOf(site.model.stateAt(read.revision), { database }, read.timeMs).values()];
    const names = (await keys.send(['keys', `${OWN_PREFIX}*`])) as readonly string[];
    demand(
      String(names.toSorted()) === String(alive.map(({ key }) => key).sort()),
      KEYS,
      `KEYS at revision ${read.revision} answers ${names}`,
    );
    const isRefused = await keys.send(['DEL', drawKey(random)]).then(
      () => false,
      () => true,
    );
    demand(isRefused, KEYS, 'the past has accepted a write');
  }

  async revisions(scope: KeyScope, since: Point | undefined, until: Point | undefined): Promise<void> {
    const { model } = this.site;
    const limit = this.random.pick([1, 5, 10_000]);
    const found = await this.past.revisions({ ...scope, since, until, limit });
    await this.checkMoment(found.until, until);
    if (found.isComplete && since !== undefined) await this.checkMoment(found.since, since, false);
    const span = `the list of ${JSON.stringify(scope)} from ${found.since.revision} to ${found.until.revision}`;
    const entries = model.between(found.since.revision, found.until.revision);
    const expected = entries.flatMap(({ changes, revision }) =>
      changes.flatMap((change) =>
        'key' in change && isInScope(change, scope) ? `${revision} ${nameOf(change)} ${eventOf(change)}` : [],
      ),
    );
    const ofDatabases = found.revisions.filter(({ event }) => event === 'flushed' || event === 'swapped');
    const rows = found.revisions
      .filter((row) => !ofDatabases.includes(row))
      .map((row) => `${row.revision} ${nameOf(row)} ${ENDINGS.includes(row.event) ? 'deleted' : row.event}`);
    const shown = found.isComplete ? expected : expected.slice(expected.length - rows.length);
    const at = shown.findIndex((row, place) => row !== rows[place]);
    demand(
      at < 0 && shown.length === rows.length,
      LISTS,
      `${span} has "${rows.at(at)}" in place of "${shown.at(at)}"`,
    );
    demand(
      found.isComplete ? found.revisions.length <= limit : found.revisions.length === limit,
      LISTS,
      `${span} does not keep to its limit`,
    );
    if (!found.isComplete) return;
    for (const { changes, revision, state } of entries) {
      if (state === null || changes.every((change) => 'key' in change)) continue;
      const [before, after] = [viewOf(model.stateAt(revision - 1), scope, 0), viewOf(state, scope, 0)];
      const own = found.revisions.filter((row) => row.revision === revision);
      const isListed = (name: string): boolean =>
        own.some((row) => (row.key === null ? name.startsWith(`${row.database} `) : name === nameOf(row)));
      const missing = differing(before, after).filter((name) => !isListed(name));
      demand(
        missing.length === 0,
        LISTS,
        `${span} lacks what revision ${revision} did to ${missing.join(', ')}`,
      );
      const [only] = changes;
      if (changes.length > 1 || only?.kind !== 'flush') continue;
      const counted = own.reduce((sum, { keys = 1 }) => sum + keys, 0);
      demand(
        counted === before.size - after.size,
        LISTS,
        `${span} says that revision ${revision} has flushed ${counted} keys`,
      );
    }
  }

  async differences(scope: KeyScope, since: Point, until: Point | undefined): Promise<void> {
    const { past, site } = this;
    const summary = await past.compare({ ...scope, since, until, separator: this.random.pick([':', '/']) });
    await this.checkMoment(summary.until, until, false);
    await this.checkMoment(summary.since, since);
    const view = ({ revision, timeMs }: Moment) => viewOf(site.model.stateAt(revision), scope, timeMs);
    const [before, after] = [view(summary.since), view(summary.until)];
    const found: KeyDifference[] = [];
    const nextPage = (): Promise<readonly KeyDifference[]> => past.differences(7, 10_000);
    for (let page = await nextPage(); page.length > 0; page = await nextPage()) found.push(...page);
    const span = `the difference from ${summary.since.revision} to ${summary.until.revision}`;
    const expected = differing(before, after);
    const names = found.map(nameOf).sort();
    demand(
      String(names) === String(expected),
      LISTS,
      `${span} has the keys [${names}] in place of [${expected}]`,
    );
    const hasTime = ({ elements, expiresAtMs, type }: ModelKey): boolean =>
      expiresAtMs !== null || (type === 'hash' && elements.some(({ length }) => length > 2));
    // A field that is due still counts until an entry removes it.
    const stored = [...site.model.stateAt(summary.since.revision)];
    const aged = stored.filter(
      ([name, key]) => hasTime(key) && before.has(name) && !expected.includes(name),
    ).length;
    demand(
      summary.aged === aged,
      LISTS,
      `${span} counts ${summary.aged} keys that have only aged, in place of ${aged}`,
    );
    const added = expected.filter((name) => !before.has(name)).length;
    const removed = expected.filter((name) => !after.has(name)).length;
    const sum = (kind: 'added' | 'changed' | 'removed'): number =>
      summary.prefixes.reduce((total, one) => total + one[kind], 0);
    const counts = String([added, removed, expected.length - added - removed]);
    const said = [
      [summary.added, summary.removed, summary.changed],
      [sum('added'), sum('removed'), sum('changed')],
    ];
    demand(
      said.every((one) => String(one) === counts),
      LISTS,
      `${span} counts ${said.join(' and ')} in place of ${counts}`,
    );
    for (const one of found)
      demand(
        explains(one, before.get(nameOf(one)), after.get(nameOf(one))),
        LISTS,
        `${span} is wrong about ${nameOf(one)}`,
      );
  }

  /** Whether the moment is the one that the point names. `hasOwnTime`: nothing but the point decides its time. */
  private async checkMoment(
    { revision, timeMs }: Moment,
    point: Point | undefined,
    hasOwnTime = true,
  ): Promise<void> {
    const { present, site } = this;
    const { floor, model, world } = site;
    await model.reach(Math.max(revision, present));
    const message = `${JSON.stringify(point)} was taken for revision ${revision} at ${timeMs}`;
    demand(revision >= Math.min(floor, present), KEYS, `${message}, which is before the restore`);
    if (point === undefined) demand(revision === present, KEYS, message);
    else if ('revision' in point) {
      const isOnTime = !hasOwnTime || timeMs === (model.entryAt(revision)?.timeMs ?? timeMs);
      demand(revision === point.revision && isOnTime, KEYS, message);
    } else if (!hasWrongClocks(world.plan)) {
      const next = model.between(revision, present)[0]?.timeMs ?? Number.POSITIVE_INFINITY;
      const last = model.between(0, revision).at(-1)?.timeMs ?? 0;
      demand(last <= point.timeMs && point.timeMs < next && timeMs >= point.timeMs, KEYS, message);
    }
  }
}

function eventOf(change: Change): RevisionEvent {
  if (change.kind === 'put') return change.isNew ? 'created' : 'changed';
  return change.kind === 'expire' ? 'expired' : 'deleted';
}

/** Whether a difference has the types and expiry times of both keys, and its elements turn the one into the other. */
function explains({ after, before, elements }: KeyDifference, older?: ModelKey, newer?: ModelKey): boolean {
  const sides = [
    { state: before, key: older, listed: elements.flatMap((one) => (one.before ? [one.before] : [])) },
    { state: after, key: newer, listed: elements.flatMap((one) => (one.after ? [one.after] : [])) },
  ];
  const rests = sides.map(({ key, listed, state }): readonly Element[] | null => {
    if (state?.type !== key?.type || state?.expiresAtMs !== key?.expiresAtMs) return null;
    if (key === undefined) return [];
    if (key.type === 'string')
      return state?.value === undefined ? key.elements : state.value === key.elements[0]?.[0] ? [] : null;
    const texts = new Set(listed.map(String));
    const rest = key.elements.filter(
      (element, at) => !texts.has(String(key.type === 'list' ? [at, element] : element)),
    );
    return rest.length + listed.length === key.elements.length ? rest : null;
  });
  // A field or member that both keys have is listed as one change.
  const nameAt = older?.type === newer?.type ? { hash: 0, set: 0, zset: 1 }[String(older?.type)] : undefined;
  const names = elements.map((one) => (one.before ?? one.after)?.[nameAt ?? 0]);
  if (nameAt !== undefined && new Set(names).size < names.length) return false;
  return rests[0] !== null && JSON.stringify(rests[0]) === JSON.stringify(rests[1]);
}

import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { MemberAddress } from '../../../src/protocols/consensus/types.js';
import { VersionFile } from '../../../src/server/node/cluster/version-file.js';
import { encodeAnnouncement, encodedFrame } from '../../../src/server/peers/frames/frame-codec.js';
import { REFUSALS } from '../../../src/server/peers/handshake/handshake.js';
import { FLOOR_OFFER, type Offer, OWN_OFFER } from '../../../src/server/peers/handshake/offer.js';
import { temporaryFolder } from '../../temporary-folder.js';
import {
  forward,
  knockAs,
  listenAs,
  members,
  proveAs,
  start,
  type TestTransport,
  transportOf,
  until,
  welcome,
} from './harness.js';

const FLOOR = FLOOR_OFFER.clusterVersion;
/** Right after a release, no version is above the floor, so these nodes offer one more than they have. */
const NEWEST = OWN_OFFER.clusterVersion + 1;
const NEW_OFFER: Offer = { ...OWN_OFFER, clusterVersion: NEWEST };

interface VersionedNode extends TestTransport {
  readonly version: VersionFile;
}

function versionIn(folder: string): VersionFile {
  return new VersionFile(folder, { warn: () => undefined });
}

async function node(
  id: string,
  all: readonly MemberAddress[],
  offer: Offer = NEW_OFFER,
  version: VersionFile = versionIn(temporaryFolder()),
): Promise<VersionedNode> {
  return { ...(await start(id, all, { offer, clusterVersion: version })), version };
}

function raised(): VersionFile {
  const version = versionIn(temporaryFolder());
  version.raise(NEWEST);
  return version;
}

/** Afterwards, each has read all that the other announced before. */
async function exchange(one: TestTransport, other: TestTransport): Promise<void> {
  for (const [from, to] of [
    [one, other],
    [other, one],
  ] as const) {
    const count = to.frames.length;
    await until('a link', () => from.transport.isLinked(to.address.id));
    from.transport.send(to.address.id, forward(1));
    from.transport.flush();
    await until('a frame', () => to.frames.length > count);
  }
}

it.each([[[]], [['cluster-version-7']]])(
  'is at least the floor, on disk, once a folder with %j is opened',
  (files) => {
    const folder = temporaryFolder();
    for (const name of files) writeFileSync(join(folder, name), '');
    expect(versionIn(folder).inForce).toBe(FLOOR);
    expect(readdirSync(folder)).toContain(`cluster-version-${FLOOR}`);
  },
);

it('stays at the floor beside a peer that announces less, whose frames still arrive', async () => {
  const all = await members('n1', 'n2');
  const announced: Buffer[] = [];
  await listenAs(all[1], (socket) =>
    welcome(socket, () => socket.on('data', (chunk) => announced.push(chunk))),
  );
  const a = await node('n1', all);
  const { socket } = await proveAs(all[1], all[0]);
  socket.write(Buffer.concat([encodeAnnouncement({ ready: 7, inForce: 7 }), encodedFrame(forward(1))]));
  await until('a frame and an announcement', () => a.frames.length > 0 && announced.length > 0);
  expect([a.frames[0]?.frame, a.version.inForce]).toEqual([forward(1), FLOOR]);
  expect(Buffer.concat(announced)).toEqual(encodeAnnouncement({ ready: FLOOR, inForce: FLOOR }));
});

it.each([
  { ...FLOOR_OFFER, protocol: FLOOR_OFFER.protocol - 1 },
  { ...FLOOR_OFFER, clusterVersion: FLOOR - 1 },
])('refuses a peer that offers %j in both directions, and says what to do', async (offer) => {
  const all = await members('n1', 'n2');
  await listenAs(all[1], (socket) => welcome(socket, () => expect.unreachable(), 0, offer));
  const a = await node('n1', all);
  const advice = (): string[] => a.log.filter((line) => /release before .* conclave down/.test(line));
  await until('the refusal', () => advice().length === 1);
  expect((await knockAs('n2', all[0], offer)).verdict).toBe(REFUSALS.wrongVersion);
  expect([advice().length, a.changes]).toEqual([2, []]);
});

it('rises only once the last member runs the new version', async () => {
  const all = await members('n1', 'n2', 'n3');
  const [a, b] = [await node('n1', all), await node('n2', all)];
  await exchange(a, b);
  const old = await node('n3', all, FLOOR_OFFER);
  await exchange(a, old);
  await exchange(b, old);
  await exchange(a, b);
  expect([a.version.inForce, b.version.inForce]).toEqual([FLOOR, FLOOR]);
  await old.transport.close();
  const c = await node('n3', all);
  await until('the new version', () => [a, b, c].every(({ version }) => version.inForce === NEWEST));
});

it('is not raised by a node that has missed an old member, until that one is removed', async () => {
  const all = await members('n1', 'n2', 'n3');
  const [a, b] = [await node('n1', all.slice(0, 2)), await node('n2', all)];
  await exchange(a, b);
  expect(a.version.inForce).toBe(FLOOR);
  b.transport.setMembers(all.slice(0, 2), ['n3']);
  await until('the new version', () => a.version.inForce === NEWEST);
});

it('is not raised by a node that lost its data and takes itself for the only member', async () => {
  const all = await members('n1', 'n2');
  const version = versionIn(temporaryFolder());
  const { transport } = transportOf('n1', all, { offer: NEW_OFFER, clusterVersion: version });
  transport.setMembers(all.slice(0, 1), [], true);
  expect(version.inForce).toBe(FLOOR);
  transport.setMembers(all.slice(0, 1), [], false);
  expect(version.inForce).toBe(NEWEST);
});

it('stays at what both support if a peer is newer', async () => {
  const all = await members('n1', 'n2');
  const [a, b] = [await node('n1', all), await node('n2', all, { protocol: 200, clusterVersion: 200 })];
  await exchange(a, b);
  expect([a.version.inForce, b.version.inForce]).toEqual([NEWEST, NEWEST]);
});

it('is on disk, and old peers are gone, before a frame of a node that uses it is delivered', async () => {
  const all = await members('n1', 'n2', 'n3');
  const folder = temporaryFolder();
  const saved: boolean[] = [];
  const old = await node('n3', all, FLOOR_OFFER);
  const b = await start('n2', all, {
    offer: NEW_OFFER,
    clusterVersion: versionIn(folder),
    frame: (_from, frame) => {
      saved.push(readdirSync(folder).includes(`cluster-version-${NEWEST}`));
      b.transport.send('n3', frame);
      b.transport.flush();
    },
  });
  await until('a link', () => b.transport.isLinked('n3'));
  const a = await node('n1', all, NEW_OFFER, raised());
  await until('a link', () => a.transport.send('n2', forward(1)));
  a.transport.flush();
  await until('the frame', () => saved.length > 0);
  await until('both links to end', () => b.changes.includes('down n3') && old.changes.includes('down n2'));
  expect([saved, old.frames]).toEqual([[true], []]);
});

it('takes no frame from a peer whose version it cannot save', async () => {
  const all = await members('n1', 'n2');
  const folder = temporaryFolder();
  const b = await node('n2', all, NEW_OFFER, versionIn(folder));
  rmSync(folder, { recursive: true });
  const a = await node('n1', all, NEW_OFFER, raised());
  await until('the refusal', () => {
    a.transport.send('n2', forward(1));
    a.transport.flush();
    return b.hasLogged(/could not adopt/) && a.changes.includes('down n2');
  });
  expect([b.frames, b.version.inForce]).toEqual([[], FLOOR]);
});

it('refuses an old node in both directions once it has risen', async () => {
  const all = await members('n1', 'n2');
  await listenAs(all[1], (socket) => welcome(socket, () => undefined));
  const a = await node('n1', all, NEW_OFFER, raised());
  await until('the refusal', () => a.hasLogged(/supports only cluster version \d+.*conclave upgrade/));
  expect(a.changes).toEqual([]);
  expect((await knockAs('n2', all[0])).verdict).toBe(REFUSALS.wrongVersion);
});

it('refuses the data of a cluster with a newer version, and leaves it unchanged', () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'cluster-version-200'), '');
  expect(() => versionIn(folder)).toThrow('written by a newer version of conclave');
  expect(readdirSync(folder)).toEqual(['cluster-version-200']);
});

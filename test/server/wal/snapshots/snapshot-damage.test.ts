/** Snapshot files with damage at every byte, and with a crash at every step. */
import { describe, expect, test } from 'vitest';
import type { DamagedSnapshotError } from '../../../../src/server/wal/errors.js';
import { SimulatedDisk, seeded } from '../simulated-disk.js';
import { contentOf, metadata, open, pieces, receive, text } from './sample-snapshots.js';

describe('sending', () => {
  const damageOne = (disk: SimulatedDisk, at: number): void => {
    const [file] = [...disk.files()].filter(([path]) => path.endsWith('.snapshot')).map(([, bytes]) => bytes);
    file![at] = file![at]! ^ 0x10;
  };

  test('a file damaged after it was opened is never sent completely and can be replaced', async () => {
    const size = 300;
    const content = 'ten'.repeat(size / 3);
    const measured = new SimulatedDisk();
    await (await open(measured)).write(metadata(10), contentOf(content));
    const fileBytes = [...measured.files().values()][0]!.length;
    for (let at = 0; at < fileBytes; at += 1) {
      const disk = new SimulatedDisk();
      const sender = await open(disk);
      const found: DamagedSnapshotError[] = [];
      sender.onDamage((error) => found.push(error));
      await sender.write(metadata(10), contentOf(content));
      expect(await sender.write(metadata(10), contentOf(content))).toBe(false);
      damageOne(disk, at);
      expect(() => pieces(sender, 10, 7)).toThrow('no such snapshot');
      expect(found).toHaveLength(1);
      expect(sender.readChunk(10, 0, 7)).toBeNull();
      expect(found[1]).toBe(found[0]);
      expect(await sender.write(metadata(10), contentOf(content))).toBe(true);
      const follower = await open(new SimulatedDisk());
      expect(await receive(follower, metadata(10), pieces(sender, 10, 7))).toBe(true);
      expect(await text(follower)).toBe(content);
      await sender.close();
      expect(await text(await open(disk.afterPowerLoss(seeded(at))))).toBe(content);
    }
  });
});

describe('at start', () => {
  test('a power loss at any step leaves the old or the new snapshot; the new one if acknowledged', async () => {
    const begin = async (): Promise<SimulatedDisk> => {
      const disk = new SimulatedDisk();
      const snapshots = await open(disk);
      await snapshots.write(metadata(10), contentOf('ten'));
      await snapshots.close();
      return disk;
    };
    for (let step = 0, finished = false; !finished; step += 1) {
      for (let seed = 0; seed < 30; seed += 1) {
        const disk = await begin();
        disk.stepsLeft = step;
        let acknowledged = false;
        const work = async () => {
          acknowledged = await (await open(disk)).write(metadata(20), contentOf('twenty'.repeat(300)));
          finished = true;
        };
        await Promise.race([work(), disk.powerIsOut]);
        const after = disk.afterPowerLoss(seeded(1000 * step + seed));
        const found = await open(after);
        expect([10, 20]).toContain(found.latest()?.index);
        if (acknowledged) expect(found.latest()?.index).toBe(20);
        expect(await text(found)).toBe(found.latest()?.index === 10 ? 'ten' : 'twenty'.repeat(300));
        expect([...after.files().keys()]).toHaveLength(1);
      }
    }
  });
});

test('a snapshot still exists after a kill at any step, a restart and a power loss', async () => {
  for (let step = 0, finished = false; !finished; step += 1) {
    for (let seed = 0; seed < 30; seed += 1) {
      const disk = new SimulatedDisk();
      await (await open(disk)).write(metadata(10), contentOf('ten'));
      disk.stepsLeft = step;
      const work = async () => {
        await (await open(disk)).write(metadata(20), contentOf('twenty'));
        finished = true;
      };
      await Promise.race([work(), disk.powerIsOut]);
      const restarted = disk.afterKill();
      const seen = (await open(restarted)).latest()?.index;
      const found = await open(restarted.afterPowerLoss(seeded(1000 * step + seed)));
      expect(found.latest()?.index).toBe(seen);
      expect(await text(found)).toBe(seen === 10 ? 'ten' : 'twenty');
    }
  }
});

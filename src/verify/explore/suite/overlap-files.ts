/** The explorer's end of the files through which it directs the transformed tests of one run. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { withFileErrors } from '../../../base/errors/user-error.js';
import { tryParseJson } from '../../../base/text/json.js';
import {
  type BodyRecord,
  type OverlapOrder,
  recordsFile,
  transformedFile,
} from '../adapters/overlap/protocol.js';

export class OverlapFiles {
  constructor(readonly orderFile: string) {
    withFileErrors(orderFile, () => writeFileSync(transformedFile(orderFile), ''));
  }

  beginBody(order: OverlapOrder | null): void {
    withFileErrors(this.orderFile, () => {
      writeFileSync(this.orderFile, JSON.stringify(order));
      writeFileSync(recordsFile(this.orderFile), '');
    });
  }

  /** A process that is killed may leave half a line. */
  endBody(): readonly BodyRecord[] {
    return this.linesOf(recordsFile(this.orderFile)).flatMap(
      (line) => (tryParseJson(line) as BodyRecord | undefined) ?? [],
    );
  }

  /** Removes the files, and returns those of the project that have run in their transformed form. */
  endRun(): ReadonlySet<string> {
    const { orderFile } = this;
    const transformed = new Set(this.linesOf(transformedFile(orderFile)));
    // An adapter may have put further files beside them.
    const own = readdirSync(dirname(orderFile)).filter((name) => name.startsWith(basename(orderFile)));
    for (const name of own) rmSync(join(dirname(orderFile), name), { force: true });
    return transformed;
  }

  private linesOf(file: string): readonly string[] {
    return withFileErrors(file, () => readFileSync(file, 'utf8'))
      .split('\n')
      .filter(Boolean);
  }
}

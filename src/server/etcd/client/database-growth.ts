/** Estimates the size of a member's history from the growth of its database, because etcd has no call that reports it. */

const SAMPLES_MAX = 1024;

interface Sample {
  readonly revision: number;
  readonly bytes: number;
}

/** Every etcd begins like this. */
const EMPTY: Sample = { revision: 1, bytes: 0 };

export class DatabaseGrowth {
  /** In the order of their revisions. */
  private samples: Sample[] = [];

  note(revision: number, bytes: number): void {
    // The revision falls if etcd is restored.
    this.samples = this.samples.filter((sample) => sample.revision < revision);
    if (this.samples.length >= SAMPLES_MAX) this.samples = this.samples.filter((_, at) => at % 2 === 1);
    this.samples.push({ revision, bytes });
  }

  /** Assumes that the revisions between two samples have the same size. */
  bytesAfter(revision: number): number {
    const from = Math.max(revision, EMPTY.revision);
    const before = this.samples.findLast((sample) => sample.revision <= from) ?? EMPTY;
    const later = this.samples.filter((sample) => sample.revision > from);
    const [next] = later;
    if (next === undefined) return 0;
    const share = (from - before.revision) / (next.revision - before.revision);
    // Compaction shrinks the database by older revisions, so the largest rise counts.
    let lowest = before.bytes + share * (next.bytes - before.bytes);
    let rise = 0;
    for (const { bytes } of later) {
      lowest = Math.min(lowest, bytes);
      rise = Math.max(rise, bytes - lowest);
    }
    return rise;
  }
}

/**
 * Gives each source of chance in a run a stream of its own. So a change to the nodes that draws one more number, say for
 * one more sync, leaves the numbers of all other sources as they were, and most seeds keep showing what they showed.
 */
import { Random } from '../../../base/random/random.js';

export class RandomStreams extends Random {
  private readonly sources = new Map<string, RandomStreams>();

  constructor(
    private readonly plan: { readonly seed: number; readonly sharesStreams?: true | undefined },
    private readonly name: string,
  ) {
    super(plan.seed, name);
  }

  /** The stream of a source within this one. Asking for it again continues it. */
  of(source: string): RandomStreams {
    if (this.plan.sharesStreams) return this;
    let stream = this.sources.get(source);
    if (stream === undefined) {
      stream = new RandomStreams(this.plan, `${this.name}/${source}`);
      this.sources.set(source, stream);
    }
    return stream;
  }
}

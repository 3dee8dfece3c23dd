/** Undoes the start of a node in reverse order, however far that has come. */

type Step = () => void | Promise<void>;

/** Ends a start that a stop has overtaken. */
export class StartAborted extends Error {}

export class Teardown {
  private readonly steps: Step[] = [];
  private hasBegun = false;

  /** Adds the step that closes what was just opened. If that comes too late, it throws `StartAborted`, and the next `run` has the step. */
  add(step: Step): void {
    this.steps.push(step);
    this.throwIfBegun();
  }

  throwIfBegun(): void {
    if (this.hasBegun) throw new StartAborted();
  }

  /** It does not wait for a start that is under way, because loading data or waiting for etcd has no bound. */
  async run(): Promise<void> {
    this.hasBegun = true;
    for (const step of this.steps.splice(0).reverse()) await step();
  }
}

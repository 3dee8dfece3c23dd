/**
 * The exit code of a test runner is a gate: it decides which steps of the command follow, and one of them may be a deployment. A rerun leaves
 * out tests or has faults, so each of its runners exits as it did in the plain run. Where that is not known, the command ends at the runner.
 */
import type { RunnerId } from '../adapters/protocol.js';

export interface RunnerExit extends RunnerId {
  /** This is null until it exits, and stays so if it crashes. */
  code: number | null;
}

/** The way that a run has taken through the command. */
export interface Route {
  /** They are in the order in which the runners started. */
  readonly exits: readonly RunnerExit[];
  /** That of the whole command. It is null if conclave has ended it. */
  readonly exitCode: number | null;
  readonly tests: number;
}

export const UNKNOWN_ROUTE: Route = { exits: [], exitCode: null, tests: 0 };

export interface GateOrder {
  /** This is null in the plain run itself. */
  readonly route: Route | null;
  /** Whether faults or a selection may make a runner fail, which must not set off a step after `||`. */
  readonly hidesFailures: boolean;
}

/** No exit code of a runner can repeat such a failure, and the step that failed might pass after fewer tests. */
export function failsElsewhere({ exitCode, exits }: Route): boolean {
  return exitCode !== 0 && exits.every(({ code }) => code === 0);
}

/** Follows the runners of one run. */
export class Gates {
  readonly exits: RunnerExit[] = [];
  private readonly usual = new Map<RunnerExit, RunnerExit>();
  private readonly unmatched: Set<RunnerExit>;

  constructor(private readonly order: GateOrder) {
    this.unmatched = new Set(order.route?.exits);
  }

  /** Returns a function from the runner's own exit code to the one that it must use, or to null if the command must end. */
  started({ command, runner }: RunnerId): (code: number) => number | null {
    const exit: RunnerExit = { runner, command, code: null };
    this.exits.push(exit);
    const alike = [...this.unmatched].filter((one) => one.runner === runner);
    // Parallel runners start in any order, and the arguments of a runner may differ from run to run.
    const usual = alike.find((one) => one.command === command) ?? alike[0];
    if (usual !== undefined) {
      this.unmatched.delete(usual);
      this.usual.set(exit, usual);
    }
    return (code) => {
      exit.code = code;
      return this.codeFor(code, usual);
    };
  }

  /** An adapter of the user's own may not report exits. Unless the plain run has passed, the command must then end with its last test. */
  get endsWithTests(): boolean {
    const { route } = this.order;
    return route !== null && failsElsewhere(route) && this.exits.every(({ code }) => code !== null);
  }

  /** Returns the exit code that tells how the tests of this run went. `exitCode` is that of the command, or null if it was ended at a gate. */
  ownExitCode(exitCode: number | null): number {
    const failures = this.exits.filter(({ code }) => code);
    if (exitCode === null) return failures[0]?.code ?? 0;
    if (exitCode === 0 && this.order.hidesFailures)
      return failures.find((one) => this.usual.get(one)?.code === 0)?.code ?? 0;
    const isImposed = [...this.usual].some(([own, usual]) => own.code === 0 && usual.code !== 0);
    return isImposed && failures.length === 0 && exitCode === this.order.route?.exitCode ? 0 : exitCode;
  }

  private codeFor(code: number, usual: RunnerExit | undefined): number | null {
    const { hidesFailures, route } = this.order;
    if (route === null) return code;
    if (usual === undefined) return null;
    const isLast = this.unmatched.size === 0 && this.exits.every((one) => one.code !== null);
    if (isLast && failsElsewhere(route)) return null;
    if (usual.code === null) return route.exitCode === null ? null : 1;
    return usual.code === 0 && !hidesFailures ? code : usual.code;
  }
}

/** Simulates a run with the real Lua interpreter, which the simulator itself may not load. */
import { processHost } from '../../../base/system/process-host.js';
import { createInterpreter } from '../../../server/scripting/interpreter.js';
import type { Interpreter } from '../../../server/store/commands/scripts/interpreter.js';
import { type RunOptions, type RunResult, type Runtime, Simulation } from '../driver/simulation.js';
import type { Plan } from '../plan.js';

/** That of the node whose script is running. */
let random = (): number => 0;
/** An interpreter takes longer to start than a run, so all nodes and runs share one. */
const shared = createInterpreter({ random: () => random() });

const RUNTIME: Runtime = {
  interpreterOf,
  // Called from a promise, as the simulation does, this comes after all promises that are ready.
  settle: () => new Promise((resolve) => process.nextTick(resolve)),
  allowManyListeners: processHost.allowManyListeners,
};

export async function simulate(plan: Plan, options: RunOptions = {}): Promise<RunResult> {
  return new Simulation(plan, options, RUNTIME).run();
}

/** It has no deadline: virtual time stands still while a script runs, and real time must not change a run. */
function interpreterOf(ofNode: () => number): Interpreter {
  return {
    withinTime: (work) => {
      random = ofNode;
      return work();
    },
    nameOf: (text) => shared.nameOf(text),
    find: (name) => shared.find(name),
    compile: (name, text) => shared.compile(name, text),
  };
}

/** The scenarios that ship, and those that only pin a planted bug. */
import { readdirSync, readFileSync } from 'node:fs';
import { shippedScenarios } from '../../../../src/ui/dashboard/play/scenario-files.js';
import { parseScenario } from '../../../../src/verify/sim/scenario/parse-scenario.js';

const BUGS = new URL('bugs/', import.meta.url);

export const ALL_SCENARIOS = [
  ...shippedScenarios(),
  ...readdirSync(BUGS).map((name) => ({
    name,
    scenario: parseScenario(readFileSync(new URL(name, BUGS), 'utf8'), name),
  })),
];

export const PINNED_BUGS = new Set(ALL_SCENARIOS.flatMap(({ scenario }) => scenario.exposes));

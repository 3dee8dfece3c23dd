/** Decides which languages get stand-ins on `PATH`. Tests can notice those, so a run must first show that an adapter is lost. */
import { LANGUAGES, type Language, loaderOf } from '../adapters/environment.js';
import type { Run, RunOrder } from '../suite/suite-run.js';

export class StandIns {
  languages: readonly Language[] = [];
  private readonly untried = new Set(LANGUAGES);

  /** If the user `hasChosenTests`, a run ends as soon as it loses an adapter, since it would run all tests and the steps behind them. */
  constructor(private readonly hasChosenTests: boolean) {}

  get warnings(): readonly string[] {
    return this.languages.map((language) => {
      const { programs, separator, variable } = loaderOf(language);
      return `A run lost its adapter, so later runs had wrapper scripts on PATH (${programs.join(', ')}). To avoid them and the additional run, make the command keep the old value: ${variable}="$${variable}${separator}…".`;
    });
  }

  /** Makes a run, and repeats it once for each language whose adapter it loses. Returns the run that counts. */
  async settle(start: (order: Pick<RunOrder, 'watchdog'>) => Promise<Run>): Promise<Run> {
    const { hasChosenTests, untried } = this;
    const attempt = (): Promise<Run> => start({ watchdog: { endsAt: hasChosenTests ? [...untried] : [] } });
    let run = await attempt();
    // Tests that pass without this cluster may be using another server, and must not run again. But a failure may have hidden other tests.
    while (run.hasTraffic || run.summary.exitCode !== 0 || hasChosenTests) {
      const language = run.lostAdapters.find((one) => untried.has(one));
      if (language === undefined) break;
      untried.delete(language);
      const before = this.languages;
      this.languages = [...before, language];
      const next = await attempt();
      const wasCut = hasChosenTests && run.summary.exitCode === null;
      if (wasCut || isBetter(next, run, language)) run = next;
      else this.languages = before;
    }
    return run;
  }
}

function isBetter(next: Run, run: Run, language: Language): boolean {
  const countNamed = ({ tests }: Run): number => [...tests.values()].filter(({ id }) => id).length;
  const isBroken = run.summary.exitCode === 0 && next.summary.exitCode !== 0;
  return countNamed(next) > countNamed(run) || (!isBroken && !next.lostAdapters.includes(language));
}

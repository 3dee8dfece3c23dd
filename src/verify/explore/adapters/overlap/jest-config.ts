/** Changes the configuration of a Jest project so that its files are transformed. */
import { overlapBundle, SOURCE_FILE } from './project-source.js';

export type TransformRule = readonly [pattern: string, path: string, options: object];

export interface ProjectConfig {
  readonly transform: readonly TransformRule[];
  readonly setupFiles: readonly string[];
}

export function withOverlap(config: ProjectConfig): ProjectConfig {
  const rules = config.transform;
  // Some versions keep only one instance of each transformer, so a single rule stands for all.
  const pattern = [...rules.map(([own]) => own), SOURCE_FILE.source].map((one) => `(?:${one})`).join('|');
  return {
    ...config,
    transform: [[pattern, overlapBundle('jest-transformer.cjs'), { rules }]],
    setupFiles: [overlapBundle('jest-setup.cjs'), ...config.setupFiles],
  };
}

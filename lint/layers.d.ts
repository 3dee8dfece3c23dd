export interface Module {
  readonly level: number;
  readonly isPure: boolean;
  /** `ink` is that package, `node:*` every module of Node. */
  readonly packages: readonly string[];
}
export const MODULES: ReadonlyMap<string, Module>;
export const FOUNDATIONS: Readonly<Record<string, readonly string[]>>;
export const FACES: Readonly<Record<string, readonly string[]>>;

/** The source of each library that programs import, by its name in dist/library and dist/types. */
export const LIBRARIES = {
  index: 'src/library/index.ts',
  raft: 'src/raft/index.ts',
  ring: 'src/ring/index.ts',
};

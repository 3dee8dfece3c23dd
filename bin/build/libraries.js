/** The source of each library that programs import, by its name in dist/library and dist/types. */
export const LIBRARIES = {
  index: 'src/cluster/library/index.ts',
  raft: 'src/server/library/index.ts',
  ring: 'src/protocols/ring/index.ts',
};

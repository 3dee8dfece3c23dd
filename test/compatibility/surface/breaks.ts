/** The facts of the latest release that are gone on purpose. Each has the words with which its upgrade step in the changelog begins. */
export const LISTED_BREAKS: readonly { readonly facts: RegExp; readonly step: string }[] = [
  {
    facts: /^gone: config (get standalone: |list: \.settings\[\]\.value is boolean)/,
    step: 'If a script reads `standalone` from a file that `init` has just written',
  },
  {
    facts: /^gone: upgrade --(keep-layout|yes)\b/,
    step: 'Remove `--keep-layout`, `--yes` and `-y` from `upgrade`.',
  },
  {
    facts: /^gone: .*\.proxies\.mayGrant\b/,
    step: 'In `conclave/raft`, remove `mayGrant` from `lease.proxies`.',
  },
  {
    facts: /^gone: .*: \.shards\[\]\.learners\[\]/,
    step: 'The proxy is no longer a member in any list.',
  },
  {
    facts: /^gone: import @\/keys\.redis: /,
    step: '`import` asks before a file of commands replaces or deletes keys',
  },
];

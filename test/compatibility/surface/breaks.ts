/** The facts of the latest release that are gone on purpose. Each has the words with which its upgrade step in the changelog begins. */
export const LISTED_BREAKS: readonly { readonly facts: RegExp; readonly step: string }[] = [
  {
    facts: /^gone: (autocomplete:create|dashboard|compare --\w+ is also -d)\b/,
    step: 'Names that the manual did not show are gone.',
  },
  {
    facts: /^gone: (events|get|revisions|scan) --(count|limit) defaults to /,
    step: 'In a pipe and with `--json`, `scan`, `get`, `diff`, `revisions` and `events` list everything.',
  },
  {
    facts: /^gone: .*: \.nodes\[\]\.proxy\b/,
    step: 'In JSON, the proxy has moved from `nodes` to `endpoint.proxy`.',
  },
  { facts: /^gone: up: \.backgroundSync\b/, step: 'Delete the line `"sync": false`' },
  {
    facts: /^gone: (upgrade.*: \.(collections|expiringFields|gateways)|status: \.gatewaysVisibleFrom)/,
    step: '`upgrade` has no separate step for etcd.',
  },
  {
    facts: /^gone: exec -- (ETCD STATUS: \.reply\.(collections|expiringfields)|COMMAND: etcd\|upgrade)/,
    step: '`upgrade` has no separate step for etcd.',
  },
  {
    facts: /^gone: status: \.nodes\[\]\.peerPort is number/,
    step: 'The members of a local etcd have no TCP ports.',
  },
  { facts: /^gone: DUEL_FAILED$/, step: 'The tours of `demo` begin with a lesson.' },
];

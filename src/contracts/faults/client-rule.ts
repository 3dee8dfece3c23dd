/** The faults that the connections between a node and its clients can have. */

export type ClientRule =
  /** Every reply arrives this much later. */
  | { readonly type: 'delay'; readonly delayMs: number }
  /** Requests and replies wait until the fault ends, on open and on new connections. */
  | { readonly type: 'cut' }
  /** Open connections are reset at once, new ones with their first request. */
  | { readonly type: 'reset' }
  /** New connections are refused; open ones continue. */
  | { readonly type: 'refuse' }
  /** Connections that were open when the fault began get no more replies; new ones are served. */
  | { readonly type: 'half-open' };

/** The effect on clients, for example `get replies 100 ms later`. */
export function describeClientRule(rule: ClientRule): string {
  switch (rule.type) {
    case 'delay':
      return `get replies ${rule.delayMs} ms later`;
    case 'cut':
      return 'get no replies';
    case 'reset':
      return 'have their connections reset';
    case 'refuse':
      return 'cannot connect';
    case 'half-open':
      return 'that were connected get no replies';
  }
}

/** Reads and changes the register of the configurations, by rounds like those of any other register. */
import type { End } from '../operation.js';
import type { Proposer } from '../proposer.js';
import type { PaxosState } from '../state.js';
import type { ConfigurationExchange } from './configuration-exchange.js';
import { encodeMembership, MEMBERS_KEY, type Membership, membershipIn } from './membership.js';

export class ConfigurationRegister<Reply> {
  constructor(
    private readonly state: PaxosState,
    private readonly proposer: Proposer<Reply>,
    private readonly exchange: ConfigurationExchange,
  ) {}

  /**
   * Puts the configuration in the register into force, which may be one that no node knows to be chosen. Then calls `end`
   * with the result.
   */
  read(end: (result: End<Reply>) => void): void {
    this.change((before) => before, end);
  }

  /**
   * Like `read`, but replaces the configuration first if `next` is the one that follows it. So of two nodes that replace
   * the same one, only one succeeds.
   */
  replace(next: Membership, end: (result: End<Reply>) => void): void {
    this.change(
      (before) => (membershipIn(before).version + 1 === next.version ? encodeMembership(next) : before),
      end,
    );
  }

  private change(valueAfter: (before: string) => string, end: (result: End<Reply>) => void): void {
    const { nowTick, options } = this.state;
    this.proposer.add(MEMBERS_KEY, {
      name: null,
      // The register is empty until the members change for the first time.
      change: (state) => ({
        state: valueAfter(state ?? encodeMembership(this.state.membership)),
        reply: null,
      }),
      deadlineTick: nowTick + options.requestTicks,
      isCollection: false,
      end: (result) => {
        if (result.type === 'chosen' && result.value.state !== null) {
          this.exchange.adopt(membershipIn(result.value.state));
        }
        end(result);
      },
    });
  }
}

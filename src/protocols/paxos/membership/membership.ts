/**
 * The configurations of a cluster form a sequence, and the newest one is the value of a register of its own. Like any
 * register it is changed by rounds of Paxos, and each round needs a quorum of the configuration that it replaces. So two
 * nodes can never put different configurations into force under the same version.
 */
import { decodeConfiguration, encodeConfiguration } from '../../consensus/configuration.js';
import { invariant } from '../../consensus/invariant.js';
import type { Configuration } from '../../consensus/types.js';
import type { RegisterState } from '../register.js';

/** The register of the configurations. No key of a client has this name: drivers begin those with a lower character. */
export const MEMBERS_KEY = '\u00ffmembers';

export interface Membership {
  /** 0 for the configuration with which the cluster was created. Each change adds one. */
  readonly version: number;
  /** Acceptors reject ballots with a lower counter, for all registers: see `member-changes.ts`. */
  readonly floor: number;
  /** Names the change that led to this configuration. A joint one and the one that follows it have the same name. */
  readonly change: string;
  readonly configuration: Configuration;
}

/** One byte per character, like every state of a register. */
export function encodeMembership({ configuration, ...rest }: Membership): RegisterState {
  const members = Buffer.from(encodeConfiguration(configuration));
  return `${Buffer.from(JSON.stringify(rest)).toString('latin1')}\n${members.toString('latin1')}`;
}

/** Null if `state` is not a valid membership. */
export function decodeMembership(state: RegisterState): Membership | null {
  const end = state.indexOf('\n');
  const configuration = decodeConfiguration(Buffer.from(state.slice(end + 1), 'latin1'));
  if (end < 0 || configuration === null || configuration.voters.length === 0) return null;
  const { version, floor, change } = parse(state.slice(0, end));
  if (!Number.isSafeInteger(version) || !Number.isSafeInteger(floor) || typeof change !== 'string')
    return null;
  return { version: version as number, floor: floor as number, change, configuration };
}

/** The membership in the register of the configurations, which only nodes of this cluster write. */
export function membershipIn(state: RegisterState): Membership {
  const membership = decodeMembership(state);
  invariant(membership !== null, 'the register of the configurations has an invalid value');
  return membership;
}

function parse(text: string): Partial<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(Buffer.from(text, 'latin1').toString('utf8'));
    return typeof value === 'object' && value !== null ? value : {};
  } catch {
    return {};
  }
}

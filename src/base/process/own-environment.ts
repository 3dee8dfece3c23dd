/**
 * The environment of conclave's own processes and threads. NODE_OPTIONS is meant for the user's application: a node must not load
 * that application's modules, or wait for its debugger.
 */
import { SPARED_VARIABLE } from './marks.js';

/** The options that describe the machine instead: its memory, network and certificates. */
const OF_THE_MACHINE =
  /(?<=^|\s)--(?:max[-_]old[-_]space[-_]size=\d+|use-\w+-ca|tls-m(?:in|ax)-\S+|enable-fips|(?:no-)?network-family-autoselection|(?:dns-result-order|openssl-config|tls-cipher-list)[= ](?:"[^"]*"|\S+))(?=\s|$)/g;

/** CONCLAVE_NODE_OPTIONS adds any option on purpose, such as that for a profile. */
export function ownEnvironment(environment: NodeJS.ProcessEnv = process.env): NodeJS.ProcessEnv {
  const { CONCLAVE_NODE_OPTIONS = '', NODE_OPTIONS = '' } = environment;
  const kept = NODE_OPTIONS.match(OF_THE_MACHINE) ?? [];
  return {
    ...environment,
    [SPARED_VARIABLE]: '1',
    NODE_OPTIONS: [...kept, CONCLAVE_NODE_OPTIONS].join(' ').trim(),
  };
}

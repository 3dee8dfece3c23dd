/** A gRPC channel to one member of etcd: its address, certificates and options. */
import { isIP } from 'node:net';
import { checkServerIdentity, createSecureContext } from 'node:tls';
import { Channel, type ChannelOptions, credentials } from '@grpc/grpc-js';
import { isSocketUrl, socketOf } from '../../../contracts/configuration/etcd-sockets.js';
import type { Certificates } from './access.js';

export const RECONNECT_MS_MIN = 50;

/** While a watch catches up, etcd puts up to 1,000 revisions into one answer, so their writes together must fit into this. */
export const STREAMED_BYTES_MAX = 64 * 1024 * 1024;

/** A request cannot limit the answers of a stream. The library can, before it reads them, but only for a whole channel. */
export const FOR_STREAMS: ChannelOptions = {
  'grpc.max_receive_message_length': STREAMED_BYTES_MAX,
  // No calls show whether this connection is alive. By default, etcd allows a ping every five seconds.
  'grpc.keepalive_time_ms': 10_000,
};

const OPTIONS: ChannelOptions = {
  // Limited by what etcd accepts in one key, and by how many keys are requested.
  'grpc.max_receive_message_length': -1,
  // With the default of 64 KiB, a large answer takes many round trips.
  'grpc-node.flow_control_window': 2 ** 24,
  'grpc.initial_reconnect_backoff_ms': RECONNECT_MS_MIN,
  'grpc.max_reconnect_backoff_ms': 1000,
  // A member may come back at another address.
  'grpc.dns_min_time_between_resolutions_ms': 1000,
  // Otherwise a new channel would inherit the connection that it is meant to replace.
  'grpc.use_local_subchannel_pool': 1,
  // The engine decides what may be repeated.
  'grpc.enable_retries': 0,
  'grpc.service_config_disable_resolution': 1,
  // Members are addressed directly, also where the web is behind a proxy.
  'grpc.enable_http_proxy': 0,
  'grpc.enable_channelz': 0,
};

/** The library always names the server in the TLS handshake, and newer versions of Node.js refuse an IP address as that name. */
const NAMELESS: ChannelOptions = { 'grpc.ssl_target_name_override': 'etcd.invalid' };

/** `endpoint` is a client URL of etcd. A secure member must have a certificate for the host in it. */
export function openChannel(
  endpoint: string,
  certificates: Certificates,
  further: ChannelOptions = {},
): Channel {
  const options = { ...OPTIONS, ...further };
  if (isSocketUrl(endpoint))
    return new Channel(`unix:${socketOf(endpoint)}`, credentials.createInsecure(), options);
  const { hostname, port, protocol } = new URL(endpoint);
  const isSecure = protocol === 'https:';
  const target = `dns:${hostname}:${port || (isSecure ? 443 : 80)}`;
  if (!isSecure) return new Channel(target, credentials.createInsecure(), options);
  const host = hostname.replace(/^\[|\]$/g, '');
  const secure = credentials.createFromSecureContext(createSecureContext(certificates), {
    checkServerIdentity: (_, certificate) => checkServerIdentity(host, certificate),
  });
  return new Channel(target, secure, isIP(host) === 0 ? options : { ...options, ...NAMELESS });
}

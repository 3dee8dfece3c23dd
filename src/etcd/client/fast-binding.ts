/**
 * Works around a cost in Node.js 20 to 24. Its HTTP/2 client calls `AsyncResource.prototype.bind` for every request, and that
 * defines a deprecated property (DEP0172) on the result. Creating and collecting it takes more than a quarter of the processor
 * time that a gateway spends on a small call.
 */
import { AsyncResource } from 'node:async_hooks';

/**
 * Replaces `bind` with one that leaves the property out, as newer versions of Node.js do; on those it does nothing. It affects the
 * whole process, so call it only in a node, never in code that an application imports.
 */
export function useFastBinding(): void {
  if ('asyncResource' in AsyncResource.bind(() => undefined))
    Object.assign(AsyncResource.prototype, { bind });
}

function bind(
  this: AsyncResource,
  action: (...values: unknown[]) => unknown,
  receiver?: unknown,
): typeof action {
  const resource = this;
  function bound(this: unknown, ...values: unknown[]): unknown {
    return resource.runInAsyncScope(action, receiver === undefined ? this : receiver, ...values);
  }
  // Redefining it is slow, and HTTP/2 binds a function without parameters.
  return action.length === 0 ? bound : Object.defineProperty(bound, 'length', { value: action.length });
}

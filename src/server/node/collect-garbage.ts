/** Keys are in large buffers that only a full collection frees, and an idle node may not have one for hours. */

/** Several replicas often leave together, and their last users need a moment to let go. */
const DELAY_MS = 1000;

let timer: NodeJS.Timeout | undefined;

/** Does nothing unless the process was started with `--expose-gc`. */
export function collectGarbageSoon(): void {
  clearTimeout(timer);
  timer = setTimeout(() => globalThis.gc?.(), DELAY_MS).unref();
}

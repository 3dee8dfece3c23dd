/** Makes the end of a durable write an input of the event loop, so that an idle node acknowledges it without a further pass. */

import type { EventLoop } from '../../../base/host/event-loop.js';
import type { DiskFile, Done, FileSystem } from '../../wal/files/file-system.js';
import { ForwardingFile, forwardingTo } from '../../wal/files/forwarding.js';

type Inputs = Pick<EventLoop, 'beginInput' | 'endInput'>;

/** `fileSystem` must report the end of a durable write in an event of its own, because inputs do not nest. */
export function withDiskInputs(fileSystem: FileSystem, loop: Inputs): FileSystem {
  return {
    ...forwardingTo(fileSystem),
    open: async (path, mode) => new InputFile(await fileSystem.open(path, mode), loop),
  };
}

class InputFile extends ForwardingFile {
  constructor(
    file: DiskFile,
    private readonly loop: Inputs,
  ) {
    super(file);
  }

  override writeDurably(data: Uint8Array, position: number, done: Done): void {
    this.file.writeDurably(data, position, (error) => {
      this.loop.beginInput();
      done(error);
      this.loop.endInput();
    });
  }
}

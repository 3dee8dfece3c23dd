/** The cluster decided on something that this version cannot apply. To skip it would make this node differ from the others. */
export class UnknownEntryError extends Error {
  constructor(what: string) {
    super(
      `This node cannot apply a committed entry (${what}), so it stopped. ` +
        'A newer version of conclave wrote it: start the node with that version. Its data is intact.',
    );
    this.name = 'UnknownEntryError';
  }
}

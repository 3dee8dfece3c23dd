/** One connection of the server that only answers. Called with each chunk that arrives. */
export type Answerer = (chunk: Buffer) => void;

export type Write = (bytes: Buffer) => void;

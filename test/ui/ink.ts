/** Ink and React for tests. A direct import would load a second copy, beside the one that `native-sources.ts` compiles with the product. */
export { Box } from 'ink';
export { render } from 'ink-testing-library';
export { createElement, createRef } from 'react';

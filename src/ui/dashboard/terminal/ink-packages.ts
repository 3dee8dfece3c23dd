/** The packages that the commands do not bundle with their own code: see `ui/cli/launch.ts`. */
import * as ink from 'ink';
import * as react from 'react';
import * as jsx from 'react/jsx-runtime';

export const packages: Readonly<Record<string, unknown>> = { ink, react, 'react/jsx-runtime': jsx };

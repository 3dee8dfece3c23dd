/** The address by which Vitest loads a built adapter. It leaves a `data:` URL to Node.js, while Vite may refuse a file outside the project. */
export function vitestAddress(file: string): string {
  const source = `export { default } from ${JSON.stringify(new URL(file, import.meta.url))};`;
  return `data:text/javascript;base64,${Buffer.from(source).toString('base64')}`;
}

/** Numbers and sizes in the output of `backup`, `restore` and `snapshot`. */

export function counted(value: number): string {
  return value.toLocaleString('en');
}

/** For example `812 bytes`, `4.2 KiB` or `281 MiB`. */
export function sizeText(bytes: number): string {
  if (bytes < 1024) return `${bytes} bytes`;
  const [size, unit] = bytes < 2 ** 20 ? [bytes / 1024, 'KiB'] : [bytes / 2 ** 20, 'MiB'];
  return `${size < 10 ? size.toFixed(1) : Math.round(size)} ${unit}`;
}

export function keysText(count: number): string {
  return count === 1 ? '1 key' : `${counted(count)} keys`;
}

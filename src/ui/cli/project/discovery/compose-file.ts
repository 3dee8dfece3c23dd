/** Reads the services of a Compose file. It walks the tree of the YAML itself, to know each line and to bound what aliases repeat. */
import { isAlias, isMap, isScalar, isSeq, LineCounter, type Node, parseDocument, visit } from 'yaml';
import { type UserError, usageError } from '../../../../base/errors/user-error.js';
import { formatNumber } from '../../../../base/text/count.js';
import { COMPOSE_VALUES_MAX, NAME_LENGTH_MAX, VALUE_LENGTH_MAX } from './limits.js';
import type { Variable } from './variables.js';

/** Its texts still have their references to variables. */
export interface Service {
  /** The names by which other services reach it. */
  readonly hosts: readonly string[];
  readonly image: string;
  readonly command: readonly string[];
  readonly ports: readonly string[];
  readonly environment: readonly Variable[];
  /** Relative to the folder of the Compose file. */
  readonly envFiles: readonly string[];
}

/** Throws a usage error, which never repeats the text of the file. */
export function composeServices(text: string, file: string): readonly Service[] {
  try {
    return new ComposeFile(text, file).services();
  } catch (error) {
    // Both the parser and the merging of keys are recursive.
    throw error instanceof RangeError ? refusal(`${file} is nested too deeply.`) : error;
  }
}

class ComposeFile {
  private readonly lines = new LineCounter();
  private readonly targets = new Map<unknown, Node | undefined>();
  private readonly root: unknown;
  private valuesLeft = COMPOSE_VALUES_MAX;

  constructor(
    text: string,
    private readonly file: string,
  ) {
    const document = parseDocument(text, {
      schema: 'failsafe',
      lineCounter: this.lines,
      uniqueKeys: false,
      prettyErrors: false,
    });
    const [error] = document.errors;
    if (error !== undefined) throw this.invalid(error.pos[0], error.code.toLowerCase().replaceAll('_', ' '));
    const anchors = new Map<string, Node>();
    visit(document, {
      Node: (_, node) => {
        if (isAlias(node)) {
          if (!anchors.has(node.source)) throw this.invalid(node.range?.[0] ?? 0, 'an alias has no anchor');
          this.targets.set(node, anchors.get(node.source));
        } else if (node.anchor !== undefined) anchors.set(node.anchor, node);
      },
    });
    this.root = document.contents;
  }

  services(): readonly Service[] {
    const top = this.fields(this.root);
    // The first format of Compose has its services at the top.
    const services = top.has('services') ? this.fields(top.get('services')?.value) : top;
    return [...services].map(([name, { value }]) => {
      const fields = this.fields(value);
      const texts = (key: string, inner = ''): string[] =>
        this.items(fields.get(key)?.value).flatMap(
          (item) => this.text(item) ?? this.text(this.fields(item).get(inner)?.value) ?? [],
        );
      return {
        hosts: [name, ...texts('container_name'), ...texts('hostname')],
        image: texts('image').join(),
        command: [...texts('entrypoint'), ...texts('command')],
        ports: texts('ports', 'published'),
        environment: this.environment(fields.get('environment')?.value),
        envFiles: texts('env_file', 'path'),
      };
    });
  }

  /** Either a mapping, or a list of `NAME=value`. A name without a value passes on the variable of that name. */
  private environment(node: unknown): readonly Variable[] {
    const listed = this.items(node).flatMap((item) => {
      const [, name, value] = /^([^=]+)(?:=(.*))?$/s.exec(this.text(item) ?? '') ?? [];
      // Compose keeps quotes here, but whoever wrote them meant the text within.
      return name === undefined
        ? []
        : { name: name.trim(), value: value?.replace(/^(["'])(.*)\1$/, '$2'), at: item };
    });
    const mapped = [...this.fields(node)].map(([name, { key, value }]) => ({
      name,
      value: this.text(value)?.replace(/^(null|~)$/, '') || undefined,
      at: key,
    }));
    return [...listed, ...mapped]
      .filter(({ name }) => name.length <= NAME_LENGTH_MAX)
      .map(({ at, name, value }) => ({
        name,
        value: value ?? (/^\w+$/.test(name) ? `\${${name}:-}` : ''),
        file: this.file,
        line: this.lines.linePos((isScalar(at) && at.range?.[0]) || 0).line,
      }));
  }

  /** The fields of a mapping, with those that `<<` merges into it. */
  private fields(node: unknown): ReadonlyMap<string, { readonly key: unknown; readonly value: unknown }> {
    const map = this.resolve(node);
    const fields = new Map<string, { key: unknown; value: unknown }>();
    for (const pair of isMap(map) ? map.items : []) {
      const name = this.text(pair.key) ?? '';
      if (name !== '<<') fields.set(name, pair);
      else
        for (const [inner, field] of this.items(pair.value).flatMap((item) => [...this.fields(item)]))
          if (!fields.has(inner)) fields.set(inner, field);
    }
    // Each level of merging copies them again.
    this.valuesLeft -= fields.size;
    return fields;
  }

  /** Compose accepts a single value for most lists. */
  private items(node: unknown): readonly unknown[] {
    const list = this.resolve(node);
    return isSeq(list) ? list.items : [list];
  }

  private text(node: unknown): string | undefined {
    const scalar = this.resolve(node);
    if (!isScalar(scalar)) return undefined;
    const text = String(scalar.value ?? '');
    return text.length > VALUE_LENGTH_MAX ? '' : text;
  }

  private resolve(node: unknown): unknown {
    this.valuesLeft -= node === undefined ? 0 : 1;
    if (this.valuesLeft >= 0) return this.targets.get(node) ?? node;
    throw refusal(`${this.file} has more than ${formatNumber(COMPOSE_VALUES_MAX)} values, with its aliases.`);
  }

  private invalid(offset: number, problem: string): UserError {
    return refusal(`${this.file}, line ${this.lines.linePos(offset).line} is not valid YAML: ${problem}.`);
  }
}

function refusal(message: string): UserError {
  return usageError('BAD_SETTINGS_FILE', message);
}

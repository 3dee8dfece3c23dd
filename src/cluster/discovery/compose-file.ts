/** Reads the services of a Compose file. It walks the tree of the YAML itself, to know each line and to bound what aliases repeat. */
import {
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  parseAllDocuments,
  visit,
} from 'yaml';
import { type UserError, usageError } from '../../base/errors/user-error.js';
import { formatNumber } from '../../base/text/count.js';
import { COMPOSE_VALUES_MAX, NAME_LENGTH_MAX, VALUE_LENGTH_MAX } from './limits.js';
import type { Variable } from './variables.js';

/** A later file replaces these keys of a service. */
const REPLACED = ['image', 'container_name', 'hostname', 'network_mode', 'entrypoint', 'command'] as const;
/** It adds to these. */
const APPENDED = [
  'ports',
  'env_file',
  'profiles',
  'networks',
  'links',
  'external_links',
  'extra_hosts',
  'volumes',
] as const;
const NOT_A_SERVICE = /^(x-.*|version|name|include|volumes|networks|secrets|configs)$/;

export type ServiceKey = (typeof REPLACED | typeof APPENDED)[number];

/** Its texts still have their references to variables. */
export interface Service {
  /** Ports are in their short form, and `networks` has only the aliases and addresses. */
  readonly texts: Readonly<Partial<Record<ServiceKey, readonly string[]>>>;
  /** The last file that has each key. */
  readonly files: Readonly<Partial<Record<ServiceKey, string>>>;
  readonly environment: ReadonlyMap<string, Variable>;
  /** Compose resets a single variable only in a mapping, and makes a list of two that it merges. */
  readonly environmentForm: 'mapping' | 'list' | undefined;
  /** It says where its image comes from. Otherwise it only changes a service of another file. */
  readonly isWhole: boolean;
}

export type Services = ReadonlyMap<string, Service>;

type Fields = ReadonlyMap<string, { readonly key: unknown; readonly value: unknown }>;

/** Lays the documents of a file over the services of earlier files. Throws a usage error, which never repeats the text of the file. */
export function composeServices(text: string, file: string, earlier: Services): Services {
  try {
    return new ComposeFile(text, file).over(earlier);
  } catch (error) {
    // Both the parser and the merging of keys are recursive.
    throw error instanceof RangeError ? refusal(`${file} is nested too deeply.`) : error;
  }
}

class ComposeFile {
  private readonly lines = new LineCounter();
  private readonly targets = new Map<unknown, Node | undefined>();
  private readonly documents: readonly Document[];
  private valuesLeft = COMPOSE_VALUES_MAX;

  constructor(
    text: string,
    private readonly file: string,
  ) {
    this.documents = parseAllDocuments(text, {
      schema: 'failsafe',
      lineCounter: this.lines,
      uniqueKeys: false,
      prettyErrors: false,
    });
    for (const document of this.documents) this.check(document);
  }

  over(earlier: Services): Services {
    const services = new Map(earlier);
    for (const { contents } of this.documents) {
      const top = this.fields(contents);
      // The first format of Compose has its services at the top.
      const own = top.has('services')
        ? [...this.fields(top.get('services')?.value)]
        : [...top].filter(([name]) => !NOT_A_SERVICE.test(name));
      for (const [name, { value }] of own) {
        const tag = this.tag(value);
        if (tag === '!reset') services.delete(name);
        else services.set(name, this.service(this.fields(value), tag ? undefined : services.get(name)));
      }
    }
    return services;
  }

  private check(document: Document): void {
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
  }

  private service(fields: Fields, earlier: Service | undefined): Service {
    const texts = { ...earlier?.texts };
    const files = { ...earlier?.files };
    for (const key of [...REPLACED, ...APPENDED]) {
      if (!fields.has(key)) continue;
      const node = fields.get(key)?.value;
      const tag = this.tag(node);
      const kept = tag === null && APPENDED.some((one) => one === key) ? (texts[key] ?? []) : [];
      this.valuesLeft -= kept.length;
      texts[key] = tag === '!reset' ? [] : [...kept, ...this.textsOf(key, node)];
      files[key] = this.file;
    }
    return {
      texts,
      files,
      environment: this.environment(fields.get('environment')?.value, earlier),
      environmentForm: this.formOf(fields.get('environment')?.value, earlier?.environmentForm),
      isWhole: earlier?.isWhole || ['image', 'build', 'extends'].some((key) => fields.has(key)),
    };
  }

  private textsOf(key: ServiceKey, node: unknown): readonly string[] {
    if (key === 'networks')
      return [...this.fields(node).values()].flatMap(({ value }) =>
        ['aliases', 'ipv4_address', 'ipv6_address']
          .flatMap((field) => this.items(this.fields(value).get(field)?.value))
          .flatMap((alias) => this.text(alias) ?? []),
      );
    if (key === 'extra_hosts' && isMap(this.resolve(node)))
      return [...this.fields(node)].map(([host, { value }]) => `${host}=${this.text(value) ?? ''}`);
    return this.items(node).map((item) => {
      const part = (name: string): string => this.text(this.fields(item).get(name)?.value) ?? '';
      return (
        this.text(item) ??
        (key === 'ports' ? `${part('published')}:${part('target')}` : part('path') || part('source'))
      );
    });
  }

  /** Either a mapping, or a list of `NAME=value`. A name without a value passes on the variable of that name. */
  private environment(node: unknown, earlier: Service | undefined): Service['environment'] {
    const tag = this.tag(node);
    const variables = new Map(tag === null ? earlier?.environment : []);
    this.valuesLeft -= variables.size;
    if (tag === '!reset') return variables;
    const define = (name: string, value: string | undefined, at: unknown): void => {
      if (name.length > NAME_LENGTH_MAX) return;
      variables.set(name, {
        name,
        value: value ?? (/^\w+$/.test(name) ? `\${${name}-}` : ''),
        file: this.file,
        line: this.lines.linePos((isNode(at) && at.range?.[0]) || 0).line,
      });
    };
    for (const item of this.items(node)) {
      const [, name, value] = /^([^=]+)(?:=(.*))?$/s.exec(this.text(item) ?? '') ?? [];
      // Compose keeps quotes here, but whoever wrote them meant the text within.
      if (name !== undefined) define(name.trim(), value?.replace(/^(["'])(.*)\1$/, '$2'), item);
    }
    for (const [name, { key, value }] of this.fields(node)) {
      const scalar = this.resolve(value);
      const text = this.text(scalar);
      const isNull = isScalar(scalar) && scalar.type === 'PLAIN' && /^(null|~|)$/i.test(text ?? '');
      if (this.tag(scalar) !== '!reset') define(name, isNull ? undefined : text, key);
      else if (earlier?.environmentForm === 'mapping') variables.delete(name);
    }
    return variables;
  }

  private formOf(node: unknown, earlier: Service['environmentForm']): Service['environmentForm'] {
    const tag = this.tag(node);
    if (node === undefined) return earlier;
    if (tag === '!reset') return undefined;
    return isMap(this.resolve(node)) && (tag !== null || earlier === undefined) ? 'mapping' : 'list';
  }

  /** With either tag, a value replaces that of earlier files instead of merging with it. */
  private tag(node: unknown): '!reset' | '!override' | null {
    const target = this.targets.get(node) ?? node;
    return isNode(target) && (target.tag === '!reset' || target.tag === '!override') ? target.tag : null;
  }

  /** The fields of a mapping, with those that `<<` merges into it. */
  private fields(node: unknown): Fields {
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

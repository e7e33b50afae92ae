/**
 * Checks the arguments of a call against its declaration, because a JavaScript caller has no compiler that would. A name that the
 * call would ignore is an error, because the default that it leaves in force is often the widest action.
 */
import type { RailkvError } from '../../proto/errors.js';
import { editDistance } from '../../rules/stations/near-names.js';
import { invalidArgument, wrongType } from './values.js';

/** The values that a type allows. A string other than `any` is a result of `typeof`. */
export type Shape =
  | 'any'
  | 'string'
  | 'number'
  | 'boolean'
  | 'function'
  | 'object'
  | { readonly values: readonly string[] }
  | { readonly items: Shape }
  | { readonly entries: Shape }
  | Fields
  | { readonly anyOf: readonly Shape[] };

interface Fields {
  readonly fields: Readonly<Record<string, Shape>>;
  /** The further fields of the results that may be passed here, such as those of an offer. */
  readonly returned?: readonly string[];
}

export interface Signature {
  readonly result: 'promise' | 'iterator' | 'value';
  readonly parameters: readonly (readonly [name: string, shape: Shape])[];
}

/** Builds the error once the path to the value is known, so that a valid call builds no strings. */
type Fault = (path: string) => RailkvError;

/** The names that other interfaces and calls have for an option, where the spelling does not lead to it. */
const OTHER_NAMES: Readonly<Record<string, string>> = { requestId: 'key', key: 'requestId' };

/** Returns the error for the first argument that does not fit. An absent value always fits, because the call knows which ones it needs. */
export function argumentError(
  call: string,
  { parameters }: Signature,
  args: readonly unknown[],
): RailkvError | undefined {
  for (let at = 0; at < args.length; at += 1) {
    const parameter = parameters[at];
    const error = parameter
      ? faultOf(args[at], parameter[1])?.(parameter[0])
      : surplus(args[at], at, parameters);
    if (error === undefined) continue;
    error.message = `${call}: ${error.message}`;
    return error;
  }
  return undefined;
}

function surplus(value: unknown, at: number, parameters: Signature['parameters']): RailkvError | undefined {
  if (value === undefined) return undefined;
  const names = parameters.map(([name]) => name);
  const last = names.at(-1);
  const step =
    last === undefined ? 'pass none' : `pass only ${names.join(', ')}, with every option in ${last}`;
  return invalidArgument('arguments', `argument ${at + 1} would be ignored: ${step}`);
}

function faultOf(value: unknown, shape: Shape): Fault | undefined {
  if (value === undefined || value === null || shape === 'any') return undefined;
  if (!hasKind(value, shape)) return (path) => wrongType(path, value, describe(shape));
  if (typeof shape === 'string') return undefined;
  if ('fields' in shape) return fieldFault(value as Record<string, unknown>, shape);
  if ('anyOf' in shape) return faultOf(value, shape.anyOf.find((each) => hasKind(value, each))!);
  if ('values' in shape)
    return shape.values.includes(value as string)
      ? undefined
      : (path) => invalidArgument(path, `${path} is '${value}': pass ${describe(shape)}`);
  const inner = 'items' in shape ? shape.items : shape.entries;
  for (const [at, each] of Array.isArray(value) ? value.entries() : Object.entries(value)) {
    const fault = faultOf(each, inner);
    if (fault !== undefined) return (path) => fault(`${path}[${at}]`);
  }
  return undefined;
}

function fieldFault(
  value: Readonly<Record<string, unknown>>,
  { fields, returned }: Fields,
): Fault | undefined {
  for (const name of Object.keys(value)) {
    const each = value[name];
    if (Object.hasOwn(fields, name)) {
      const fault = faultOf(each, fields[name]!);
      if (fault !== undefined) return (path) => fault(`${path}.${name}`);
    }
    // The decoder keeps the fields of a newer node under a name that begins with $.
    else if (each !== undefined && !returned?.includes(name) && !name.startsWith('$'))
      return (path) => unknownName(path, name, Object.keys(fields));
  }
  return undefined;
}

function hasKind(value: unknown, shape: Shape): boolean {
  if (typeof shape === 'string') return typeof value === shape;
  if ('anyOf' in shape) return shape.anyOf.some((each) => hasKind(value, each));
  if ('values' in shape) return typeof value === 'string';
  return typeof value === 'object' && Array.isArray(value) === 'items' in shape;
}

function describe(shape: Shape): string {
  if (typeof shape === 'string') return shape === 'object' ? 'an object' : `a ${shape}`;
  if ('anyOf' in shape) return shape.anyOf.map(describe).join(' or ');
  if ('values' in shape) return shape.values.map((value) => `'${value}'`).join(' or ');
  if ('items' in shape) return 'an array';
  return 'fields' in shape
    ? `an object of the form { ${Object.keys(shape.fields).join(', ')} }`
    : 'an object';
}

function unknownName(path: string, name: string, known: readonly string[]): RailkvError {
  const nearest = nearestName(name, known);
  const step = nearest === undefined ? `use one of ${known.join(', ')}` : `did you mean ${nearest}?`;
  return invalidArgument(`${path}.${name}`, `${path}.${name} is unknown, so nothing was done: ${step}`);
}

/** Returns the known name that differs least, if at least half of its letters agree. */
function nearestName(name: string, known: readonly string[]): string | undefined {
  const other = OTHER_NAMES[name];
  if (other !== undefined && known.includes(other)) return other;
  let best: string | undefined;
  let leastShare = 0.5;
  for (const each of known) {
    const share = editDistance(name.toLowerCase(), each.toLowerCase()) / Math.max(name.length, each.length);
    if (share < leastShare || (share === leastShare && best === undefined))
      [best, leastShare] = [each, share];
  }
  return best;
}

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

type Check = (value: unknown) => Fault | undefined;

/**
 * Returns a function that finds the error of the first argument that does not fit. An absent value always fits, because the call knows
 * which ones it needs.
 */
export function argumentCheck(
  call: string,
  { parameters }: Signature,
): (args: readonly unknown[]) => RailkvError | undefined {
  const checks = parameters.map(([, shape]) => checkOf(shape));
  return (args) => {
    for (let at = 0; at < args.length; at += 1) {
      const check = checks[at];
      const error = check ? check(args[at])?.(parameters[at]![0]) : surplus(args[at], at, parameters);
      if (error === undefined) continue;
      error.message = `${call}: ${error.message}`;
      return error;
    }
    return undefined;
  };
}

function surplus(value: unknown, at: number, parameters: Signature['parameters']): RailkvError | undefined {
  if (value === undefined) return undefined;
  const names = parameters.map(([name]) => name);
  const last = names.at(-1);
  const step =
    last === undefined ? 'pass none' : `pass only ${names.join(', ')}, with every option in ${last}`;
  return invalidArgument('arguments', `argument ${at + 1} would be ignored: ${step}`);
}

const ANYTHING: Check = () => undefined;

function checkOf(shape: Shape): Check {
  if (shape === 'any') return ANYTHING;
  if (typeof shape === 'string')
    return (value) => (typeof value === shape || value == null ? undefined : wrongKind(value, shape));
  const variants = 'anyOf' in shape ? shape.anyOf : [shape];
  const [kinds, checks] = [variants.map(kindOf), variants.map(contentCheck)];
  return (value) => {
    if (value === undefined || value === null) return undefined;
    const kind = Array.isArray(value) ? 'array' : typeof value;
    for (let at = 0; at < kinds.length; at += 1) if (kinds[at] === kind) return checks[at]!(value);
    return wrongKind(value, shape);
  };
}

const wrongKind =
  (value: unknown, shape: Shape): Fault =>
  (path) =>
    wrongType(path, value, describe(shape));
const within =
  (step: string, fault: Fault): Fault =>
  (path) =>
    fault(path + step);

function kindOf(shape: Shape): string {
  if (typeof shape === 'string') return shape;
  return 'values' in shape ? 'string' : 'items' in shape ? 'array' : 'object';
}

/** Checks a value that is known to be of the shape's kind. */
function contentCheck(shape: Shape): Check {
  if (typeof shape === 'string' || 'anyOf' in shape) return ANYTHING;
  if ('fields' in shape) return fieldCheck(shape);
  if ('values' in shape)
    return (value) =>
      shape.values.includes(value as string)
        ? undefined
        : (path) => invalidArgument(path, `${path} is '${value as string}': pass ${describe(shape)}`);
  const check = checkOf('items' in shape ? shape.items : shape.entries);
  return (value) => {
    const items = Array.isArray(value) ? value : Object.values(value as object);
    for (let at = 0; at < items.length; at += 1) {
      const fault = check(items[at]);
      if (fault !== undefined) return within(`[${Object.keys(value as object)[at]}]`, fault);
    }
    return undefined;
  };
}

function fieldCheck({ fields, returned = [] }: Fields): Check {
  const checks = new Map<string, Check>(returned.map((name) => [name, ANYTHING]));
  for (const [name, shape] of Object.entries(fields)) checks.set(name, checkOf(shape));
  const unknown =
    (name: string): Fault =>
    (path) =>
      unknownName(path, name, Object.keys(fields));
  return (value) => {
    const object = value as Readonly<Record<string, unknown>>;
    for (const name in object) {
      const check = checks.get(name);
      if (check === ANYTHING) continue;
      const fault = check?.(object[name]);
      if (fault !== undefined) return within(`.${name}`, fault);
      // A decoded message inherits its defaults, and keeps the fields of a newer node under a name that begins with $.
      if (!check && object[name] !== undefined && Object.hasOwn(object, name) && !name.startsWith('$'))
        return unknown(name);
    }
    return undefined;
  };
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

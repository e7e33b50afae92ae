/** The notation in which every public interface is recorded, and the rules that say which changes break a program. */

/** A subset of JSON Schema, extended by calls. A string stands for `{ type }`. */
export type Shape = string | Details;

export interface Details {
  readonly $ref?: string | undefined;
  readonly type?: string | undefined;
  readonly enum?: readonly unknown[] | undefined;
  readonly anyOf?: readonly Shape[] | undefined;
  /** The name of an optional member ends in `?`. */
  readonly members?: Readonly<Record<string, Shape>> | undefined;
  /** The input that a caller supplies. */
  readonly takes?: Shape | undefined;
  /** True for an exported type, which is an input or an output only where a function uses it. */
  readonly isType?: boolean | undefined;
}

/** Shapes by public name. A name that begins with `#` is only the target of a `$ref`, and may change. */
export type Surface = Record<string, Shape>;

export type Member = readonly [name: string, shape: Shape, isRequired?: boolean | undefined];

export const objectOf = (members: readonly Member[], type = 'object'): Details => ({
  type,
  members: Object.fromEntries(
    members.map(([name, shape, isRequired]) => [isRequired ? name : `${name}?`, shape]),
  ),
});

export const unionOf = (anyOf: readonly Shape[]): Shape => (anyOf.length === 1 ? anyOf[0]! : { anyOf });

const OPPOSITE = { input: 'output', output: 'input', neither: 'neither' } as const;
type Direction = keyof typeof OPPOSITE;

function alternativesOf(shape: Shape, surface: Surface): Details[] {
  if (typeof shape === 'string') return [{ type: shape }];
  if (shape.$ref !== undefined) return alternativesOf(surface[shape.$ref]!, surface);
  return (
    shape.anyOf?.flatMap((each) => alternativesOf(each, surface)) ??
    shape.enum?.map((value) => ({ type: shape.type, enum: [value] })) ?? [shape]
  );
}

const membersOf = ({ members = {} }: Details): Map<string, { shape: Shape; isRequired: boolean }> =>
  new Map(
    Object.entries(members).map(([name, shape]) => [
      name.replace(/\?$/, ''),
      { shape, isRequired: !name.endsWith('?') },
    ]),
  );

const typesOf = (shapes: readonly Details[]): string =>
  [...new Set(shapes.map(({ type }) => type))].join(' | ');

/**
 * Lists the changes that break a program which was written for `released`. Nothing may disappear or change its type. An input may
 * accept more types, but may not require more. An output may gain members and enum values, but may not omit a member that it always had.
 */
export function breaksBetween(released: Surface, current: Surface): string[] {
  /** Each pair of shapes is compared once, which also ends the comparison of recursive types. */
  const compared = new Map<Details, Map<Details, Partial<Record<Direction, string[]>>>>();

  function compareOnce(old: Details, now: Details, path: string, direction: Direction): string[] {
    if (!compared.has(old)) compared.set(old, new Map());
    const results = compared.get(old)!.get(now) ?? {};
    compared.get(old)!.set(now, results);
    if (results[direction] === undefined) {
      results[direction] = [];
      results[direction] = compareMembers(old, now, path, direction);
    }
    return results[direction];
  }

  function compare(old: Shape, now: Shape | undefined, path: string, direction: Direction): string[] {
    if (now === undefined) return [`${path} was removed`];
    const before = alternativesOf(old, released);
    const after = alternativesOf(now, current);
    const exceeds = (some: Details[], others: Details[]): boolean =>
      some.some(({ type }) => !others.some((other) => other.type === type));
    if (exceeds(before, after) || (direction === 'output' && exceeds(after, before)))
      return [`${path} changed from ${typesOf(before)} to ${typesOf(after)}`];
    return before.flatMap((one) => {
      const [closest] = after
        .filter((other) => other.type === one.type && (!other.enum || other.enum[0] === one.enum?.[0]))
        .map((other) => compareOnce(one, other, path, direction))
        .sort((a, b) => a.length - b.length);
      return (
        closest ?? [one.enum ? `${path} lost the value ${one.enum[0]}` : `${path} allows only some values`]
      );
    });
  }

  function compareMembers(old: Details, now: Details, path: string, direction: Direction): string[] {
    const before = membersOf(old);
    const after = membersOf(now);
    const breaks = old.takes ? compare(old.takes, now.takes, path, OPPOSITE[direction]) : [];
    for (const [name, { shape }] of before)
      breaks.push(...compare(shape, after.get(name)?.shape, `${path} > ${name}`, direction));
    for (const [name, { isRequired }] of after) {
      const wasRequired = before.get(name)?.isRequired;
      if (direction === 'input' && isRequired && !wasRequired)
        breaks.push(`${path} > ${name} became required`);
      if (direction === 'output' && wasRequired && !isRequired)
        breaks.push(`${path} > ${name} became optional`);
    }
    return breaks;
  }

  const breaks = Object.entries(released)
    .filter(([name]) => !name.startsWith('#'))
    .flatMap(([name, old]) =>
      compare(old, current[name], name, typeof old === 'object' && old.isType ? 'neither' : 'output'),
    );
  return [...new Set(breaks)];
}

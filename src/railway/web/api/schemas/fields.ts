/** Builds the fields of the API's schemas, each with the description and the example that the reference shows. */
import { z } from 'zod';

/** The schemas that the OpenAPI document lists by name. */
export const components = z.registry<{ id: string }>();

export function named<Schema extends z.ZodType>(id: string, description: string, schema: Schema): Schema {
  const described = schema.describe(description);
  components.add(described, { id });
  return described;
}

export const about = <Schema extends z.ZodType>(
  schema: Schema,
  description: string,
  example: unknown,
): Schema => schema.meta({ description, examples: [example] });

export const text = (description: string, example: string) => about(z.string(), description, example);
export const count = (description: string, example: number) => about(z.int().min(0), description, example);
export const flag = (description: string, example: boolean) => about(z.boolean(), description, example);
export const time = (description: string, example = '2026-12-02T09:00:00+08:00') =>
  z.string().meta({ description, examples: [example], format: 'date-time' });
export const list = <Item extends z.ZodType>(item: Item, description: string) =>
  z.array(item).readonly().describe(description);
/** A short text in a request, such as a station or a class. It must have no control characters, because nodes reject them. */
export const name = (description: string, example: string) =>
  about(
    z
      .string()
      .min(1)
      .max(64)
      .refine((given) => !/\p{Cc}/u.test(given), 'must not contain control characters'),
    description,
    example,
  );

export const readLevel = about(
  z.enum(['linearizable', 'stale']),
  'By default the result is the latest acknowledged one, and the request fails without a quorum. `stale` needs no quorum, but may be out of date.',
  'linearizable',
).optional();

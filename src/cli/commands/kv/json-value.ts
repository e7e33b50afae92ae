/** The forms that a key's value has in JSON: a text, or one of the objects that `-o json` and `railkv kv export` print. */
import { z } from 'zod';

export const VALUE_FORM = 'TEXT, {"text": TEXT} or {"base64": TEXT}';

const text = z
  .string()
  .refine((each) => each.isWellFormed())
  .transform((each) => Buffer.from(each));

export const jsonValue = z.union([
  text,
  z.strictObject({ text }).transform((each) => each.text),
  z.strictObject({ base64: z.base64() }).transform(({ base64 }) => Buffer.from(base64, 'base64')),
]);

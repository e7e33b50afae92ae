/** Refuses the calls of an application whose arguments do not fit their declarations. */
import type { RailkvError } from '../../proto/errors.js';
import { argumentCheck } from './shape.js';
import { SIGNATURES } from './signatures.generated.js';

export type Call = (...args: unknown[]) => unknown;

/** Returns a call that first checks its arguments, and fails in the way in which the call reports its other errors. */
export function guarded(name: string, call: Call): Call {
  const signature = SIGNATURES[name];
  if (signature === undefined) return call; // An internal call has no public declaration.
  const check = argumentCheck(name, signature);
  return (...args) => {
    const error = check(args);
    if (error === undefined) return call(...args);
    if (signature.result === 'value') throw error;
    return signature.result === 'promise' ? Promise.reject(error) : failing(error);
  };
}

const failing = (error: RailkvError): AsyncIterable<never> => ({
  [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(error) }),
});

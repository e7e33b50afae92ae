/** Loads a CommonJS library when it is first used, because loading modules is most of the time that a short command takes. */
import { createRequire } from 'node:module';

/** Returns a function that returns the library's exports. */
export function onDemand<Library>(name: string): () => Library {
  let library: Library | undefined;
  return () => (library ??= createRequire(import.meta.url)(name) as Library);
}

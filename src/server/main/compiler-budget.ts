/** Makes V8 optimise the code of a node or a gateway sooner on Node.js 20. */
import { setFlagsFromString } from 'node:v8';

/** About a quarter of V8's default. It is the amount of bytecode that a function runs between two checks of whether it is hot. */
const INTERRUPT_BUDGET = 16_000;

/**
 * Affects the whole process. A page or a paid order runs hundreds of small functions a few times each, so by default most of them
 * stay unoptimised for many thousands of requests. Later versions of Node.js do not have this flag.
 */
export function optimiseSooner(): void {
  if (process.versions.node.startsWith('20.')) setFlagsFromString(`--interrupt-budget=${INTERRUPT_BUDGET}`);
}

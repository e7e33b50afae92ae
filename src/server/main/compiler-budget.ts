/** Makes V8 optimise the code of a node or a gateway sooner and at less cost on Node.js 20. */
import { setFlagsFromString } from 'node:v8';

/** About a quarter of V8's default. It is the amount of bytecode that a function runs between two checks of whether it is hot. */
const INTERRUPT_BUDGET = 16_000;
/** About a fifth of V8's default. It is the amount of bytecode that V8 copies into a function from those that it calls. */
const INLINED_BYTES_MAX = 200;

/**
 * Affects the whole process. A page or a paid order runs hundreds of small functions a few times each, so by default most of them
 * stay unoptimised for many thousands of requests, and are then compiled again within each of their callers. Later versions of Node.js
 * have a cheaper compiler for such functions.
 */
export function optimiseSooner(): void {
  if (!process.versions.node.startsWith('20.')) return;
  setFlagsFromString(`--interrupt-budget=${INTERRUPT_BUDGET}`);
  setFlagsFromString(`--max-inlined-bytecode-size-cumulative=${INLINED_BYTES_MAX}`);
}

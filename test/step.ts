/** A step of a long command, which prints its result when it has passed. */
export type Step = (name: string, work: () => Promise<unknown>) => Promise<void>;

export const step: Step = async (name, work) => {
  const startMs = performance.now();
  const result = await work();
  const seconds = Math.round((performance.now() - startMs) / 1_000);
  console.log(`HOLDS  ${name}${typeof result === 'string' ? `: ${result}` : ''} (${seconds} s)`);
};

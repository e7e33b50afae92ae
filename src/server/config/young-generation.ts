/**
 * Chooses the size of V8's young generation for a server process. It has no side effects.
 *
 * A minor collection copies every request in progress, so a larger young generation saves CPU because it is collected less often.
 * V8 fixes the maximum size when it creates the heap, and ignores flags that are set later. The size is therefore a flag of `node`,
 * which the program that starts the server passes.
 */

const MIB = 2 ** 20;
/** The young generation consists of two semi-spaces, and of a space for large objects that has the same limit. */
export const YOUNG_SPACES = 3;
/** A semi-space gets at most this fraction of a node's memory. V8 itself would choose 1/128, and at most 32 MiB. */
const MEMORY_DIVISOR = 64;
const SEMI_SPACE_BYTES_MAX = 64 * MIB;

/** The parts of a process that decide the size. */
export interface Runtime {
  readonly execArgv: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
}

/** The flags of the process, in the order in which Node.js applies them. */
const flagsOf = ({ env, execArgv }: Runtime): string => [env['NODE_OPTIONS'], ...execArgv].join(' ');

/** Returns the limit of a semi-space that a flag of the process sets, in bytes. */
export function flaggedSemiSpaceBytes(runtime: Runtime): number | undefined {
  const mib = [...flagsOf(runtime).matchAll(/--max[-_]semi[-_]space[-_]size=(\d+)/g)].at(-1)?.[1];
  return Number(mib) * MIB || undefined;
}

/** Returns the limit of a semi-space for a process with this much memory. It is a power of two, because V8 rounds up to one. */
export function semiSpaceBytesOf(memoryBytes: number): number {
  return Math.min(
    SEMI_SPACE_BYTES_MAX,
    Math.max(MIB, 2 ** Math.floor(Math.log2(memoryBytes / MEMORY_DIVISOR))),
  );
}

/**
 * Returns the flags of `node` for a server that this process starts. The operator's own flags win.
 * @param memoryBytes The memory of the machine or container.
 * @param nodes The number of nodes that share this memory.
 */
export function youngGenerationFlags(runtime: Runtime, memoryBytes: number, nodes: number): string[] {
  const own = /--(m(in|ax)[-_]semi[-_]space|max[-_]heap)[-_]size/;
  // A child inherits NODE_OPTIONS, but not the command line.
  if (own.test(flagsOf(runtime))) return runtime.execArgv.filter((flag) => own.test(flag));
  const bytes = semiSpaceBytesOf(memoryBytes / Math.max(1, nodes));
  return [`--max-semi-space-size=${bytes / MIB}`];
}

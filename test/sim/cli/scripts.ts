/** The simulations that follow a script of their own, by their flag. Each is loaded on demand, because some need the CLI and the services. */
import type { SceneResult } from '../scene.js';

interface Script {
  readonly help: string;
  load(): Promise<(seed: number) => Promise<SceneResult>>;
}

export const SCRIPTS = {
  overload: {
    help: 'the admission control of one node, with more work than it has time for',
    load: async () => (await import('../overload/overload.js')).simulateOverload,
  },
  reverts: {
    help: 'a node is reverted to an image of its running disk, while its peers stop and start',
    load: async () => (await import('../reverts/reverts.js')).simulateRevert,
  },
  lasting: {
    help: 'one fault or two last, and the status is compared with attempts to buy',
    load: async () => (await import('../lasting/lasting.js')).simulateLasting,
  },
  advice: {
    help: 'faults stop the sales, and an operator who sees only the status follows its steps',
    load: async () => (await import('../lasting/advice.js')).simulateAdvice,
  },
  disasters: {
    help: 'disks are lost at the worst moment, and an operator follows the manual',
    load: async () => (await import('../disasters/disasters.js')).simulateDisaster,
  },
  repeats: {
    help: 'callers repeat their request ids hours later, across splits, moves and restarts',
    load: async () => (await import('../repeats/repeats.js')).simulateRepeats,
  },
  timetables: {
    help: 'a feed and its runs change in random order, while imports and followers run under faults',
    load: async () => (await import('../timetables/timetables.js')).simulateTimetables,
  },
  floor: {
    help: 'the disks of older releases are opened, and reach the lowest supported level under faults',
    load: async () => (await import('../floor/floor.js')).simulateFloor,
  },
} satisfies Record<string, Script>;

export type ScriptName = keyof typeof SCRIPTS;

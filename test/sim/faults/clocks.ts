/** Clocks that jump, and clocks that run fast or slow. */
import { type Begin, pickLeader, pickUp } from './fault.js';

const STEPS_MS = [100, 1_000, 4_000, 6_000, 60_000, 3_600_000];
/** Errors such as those from a hardware clock that is set to local time, or from a time server with the wrong date. */
const JUMPS_MS = [60_000, 3_600_000, 8 * 3_600_000, 30 * 3_600_000];

export const clockStep: Begin = (context) => {
  const { random } = context;
  const node = random.chance(0.5) ? pickLeader(context) : pickUp(context);
  if (node === undefined) return undefined;
  const stepMs = random.pick(STEPS_MS) * (random.chance(0.5) ? 1 : -1);
  node.clock.offsetMs += stepMs;
  context.tell(`${node.id} by ${stepMs} ms`);
  return () => {
    node.clock.offsetMs -= stepMs;
  };
};

/** Moves all nodes' clocks by the same amount. The cluster cannot detect this, because its clocks disagree only with the clients'. */
export const clocksJump: Begin = (context) => {
  const { random, cluster } = context;
  const jumpMs = random.pick(JUMPS_MS) * (random.chance(0.7) ? 1 : -1);
  const nodes = [...cluster.nodes];
  for (const { clock } of nodes) clock.offsetMs += jumpMs;
  cluster.skippedMs += Math.max(0, jumpMs);
  context.tell(`all by ${jumpMs} ms`);
  return () => {
    for (const { clock } of nodes) clock.offsetMs -= jumpMs;
    cluster.skippedMs += Math.max(0, -jumpMs);
  };
};

export const clockDrift: Begin = (context) => {
  const { random } = context;
  const node = pickUp(context);
  if (node === undefined) return undefined;
  const rate = random.pick([0.9, 0.99, 0.999, 1.001, 1.01, 1.1]);
  node.clock.rate = rate;
  context.tell(`${node.id} runs at ${rate}`);
  return () => {
    node.clock.rate = 1;
  };
};

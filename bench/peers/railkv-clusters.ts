/** Assigns workloads to the railkv clusters that they need. */
import type { Build } from '../cluster/builds.js';
import { railkv } from './railkv.js';
import { railkvWithGateway } from './railkv-gateway.js';
import { railkvWithServices } from './railkv-services.js';
import { railkvStore } from './railkv-store.js';
import type { System } from './system.js';
import { linesIn, type Work } from './works.js';

export interface ClusterPlan {
  readonly works: readonly Work[];
  /** @param suffix It is appended to the name of the system. */
  systemOf(build: Build, suffix?: string): System;
}

type Create = (name: string, build: Build, lines: number, ackQuorum?: number) => System;

const CLUSTERS: readonly (readonly [name: string, create: Create, kinds: readonly Work['kind'][]])[] = [
  ['railkv', railkv, ['sale', 'plain-sale', 'query', 'sdk-query', 'sold-out', 'txn', 'watch', 'lock']],
  ['railkv, store commands', railkvStore, ['store-paid']],
  ['railkv with services', railkvWithServices, ['paid', 'paid-sold-out']],
  ['railkv with gateway', railkvWithGateway, ['search', 'paid-national']],
];

/** @param ackQuorum That of the cluster for sales without a payment. */
export const clustersOf = (all: readonly Work[], ackQuorum?: number): ClusterPlan[] =>
  CLUSTERS.flatMap(([name, create, kinds]): ClusterPlan[] => {
    const works = all.filter(({ kind }) => kinds.includes(kind));
    if (works.length === 0) return [];
    const lines = Math.max(...works.map(linesIn));
    return [{ works, systemOf: (build, suffix = '') => create(name + suffix, build, lines, ackQuorum) }];
  });

/** The description of a revision that the chart passes to its Job, in deploy/chart/templates/_helpers.tpl. */
import { hash } from 'node:crypto';
import { z } from 'zod';
import { UsageError } from '../../../text/usage-error.js';

export const RELEASE_VARIABLE = 'RAILKV_RELEASE';

/** A snapshot's folder, or else the options of `railkv backup restore`. */
const restore = z.object({
  snapshot: z.string().optional(),
  from: z.string().optional(),
  to: z.string().optional(),
  point: z.int().optional(),
  skipErasures: z.boolean().optional(),
});

const shape = z.object({
  name: z.string(),
  /** The DNS name of the nodes' headless Service. */
  domain: z.string(),
  count: z.int().min(1),
  lost: z.array(z.string()),
  /** The hash of the nodes' pod template. */
  template: z.string(),
  /** Whether a change of the template is refused while a node is missing. */
  checksRestart: z.boolean(),
  renews: z.boolean(),
  /** Whether the operator has stated that the cluster needs no backup. */
  noBackup: z.boolean(),
  ipv6: z.boolean(),
  restore: restore.optional(),
  /** The cluster file without its nodes. */
  file: z.record(z.string(), z.unknown()),
});

export type Release = Readonly<z.infer<typeof shape>>;

export type RestoreRequest = Readonly<z.infer<typeof restore>>;

export function readRelease(text: string | undefined): Release {
  try {
    return shape.parse(JSON.parse(text ?? ''));
  } catch {
    throw new UsageError(
      `${RELEASE_VARIABLE} does not describe a release`,
      'use the chart of the same version as the image',
    );
  }
}

/** Identifies a revision, whichever of its Jobs runs. */
export const digestOf = ({ count, lost, template, file }: Release): string =>
  hash('sha256', JSON.stringify([count, lost, template, file]));

export const nodeSelector = ({ name }: Release): string =>
  `app.kubernetes.io/instance=${name},app.kubernetes.io/component=node`;

/** Returns the entry of a pod's node in the cluster file. Each pod counts as a machine. */
export function nodeEntry({ name, domain, ipv6 }: Release, id: string, pod: number) {
  const host = `${name}-${pod}.${domain}`;
  return {
    id,
    host: `node-${pod}`,
    peer: `${host}:7101`,
    client: `${host}:7201`,
    http: ipv6 ? '[::]:7301' : '0.0.0.0:7301',
    listen: ipv6 ? '::' : '0.0.0.0',
  };
}

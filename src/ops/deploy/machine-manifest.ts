/** The format of machine.json, which `railkv deploy` writes into a machine's folder and which tells `railkv install` what to do. */
import { z } from 'zod';
import { MACHINE_FORMAT } from '../../proto/versions.js';

export const MANIFEST_FILE = 'machine.json';

/** The folder of a machine with nodes has this token of the role `reader`, with which an installation checks the cluster before a restart. */
export const RESTART_TOKEN_FILE = 'restart-check.jwt';

/** The places on a machine. The units in deploy/ name the same ones. */
export const PLACES = {
  config: '/etc/railkv',
  units: '/etc/systemd/system',
  data: '/var/lib/railkv',
  bank: '/var/lib/railkv-bank',
  backups: '/var/backups/railkv',
  program: '/opt/railkv',
  /** Only the Job of the Helm chart has this folder, with the operator's own secrets. */
  secrets: '/secrets',
  command: '/usr/local/bin/railkv',
} as const;

/** The target of a continuous backup that is not sent to S3. */
export const BACKUP_DIRECTORY = `${PLACES.backups}/continuous`;
/** The archive job copies its files there, and retires no run while this is the file system of the archive. */
export const ARCHIVE_COPY_DIRECTORY = `${PLACES.backups}/archive-copy`;

const relativePath = z.string().refine((path) => !path.startsWith('/') && !path.split('/').includes('..'));

/** A file of the folder. The checksum detects an incomplete copy. */
const listedFile = z.object({ path: relativePath, sha256: z.string(), secret: z.boolean() });

const node = z.object({
  id: relativePath,
  peer: z.string(),
  client: z.string(),
  http: z.string(),
  listen: z.string().optional(),
  /** How a node without a data directory gets one. It is absent once the time for the node's first start has passed. */
  firstStart: z
    .object({
      /** `initial` if the folder has the node's data directory, or `join` if the node must join the running cluster. */
      by: z.enum(['initial', 'join']),
      untilMs: z.number(),
      /** A token that expires at the same time. It has the role `reader` for `initial`, and `operator` for `join`. */
      token: listedFile,
      /** The files of the initial data directory, relative to that directory. */
      data: z.array(listedFile),
    })
    .optional(),
  /** Whether the node was added after the cluster was created. */
  joins: z.boolean(),
});

export const manifestSchema = z.object({
  format: z.literal(MACHINE_FORMAT),
  clusterId: relativePath,
  machine: z.string(),
  /** The name of the program's directory under /opt, and the path of the package in it. */
  program: z.object({ name: relativePath, package: relativePath }).optional(),
  /** The files under etc/ and units/, in the order in which they must be installed. */
  files: z.array(listedFile),
  /** The directories that the units write to. */
  directories: z.array(z.string()),
  /** The units to enable. */
  units: z.array(z.string()),
  /** The URLs at which units other than nodes report their readiness. */
  probes: z.record(z.string(), z.string()).default({}),
  /** How long a gateway may load its view before it is ready. */
  viewWaitMs: z.number().optional(),
  /** The hosts that this machine's processes bind, and that other machines dial. */
  dialled: z.array(z.string()).default([]),
  nodes: z.array(node),
  /** The client addresses of all nodes of the cluster. */
  seeds: z.array(z.string()),
});

export type MachineManifest = z.infer<typeof manifestSchema>;
export type ManifestNode = z.infer<typeof node>;
export type ListedFile = z.infer<typeof listedFile>;

/** The path of an initial data directory in a folder. It contains the cluster's id, so that a copy over an older one mixes nothing. */
export const initialDataOf = (clusterId: string, nodeId: string): string => `data/${clusterId}/${nodeId}`;

/** The ways back that make a new cluster: a restore of a snapshot, and a recovery from data directories or their images. */

import { join } from 'node:path';
import { RailkvError } from '../../../src/proto/errors.js';
import type { MemoryDiskImage } from '../../../src/store/memory/memory-disk.js';
import { CommandFailed } from '../../../src/text/command-failed.js';
import type { SimNode } from '../cluster.js';
import { readSnapshot, recoverDirectories, restoreOnto } from '../recover.js';
import { EPOCH_MS } from '../virtual-clock.js';
import type { Buyers } from './buyers.js';
import type { Ledger } from './ledger.js';
import type { Site } from './site.js';
import { attempt, type Story } from './story.js';
import { MAIN_RUNS } from './timetable.js';

export class NewCluster {
  /** The ids of the clusters that were replaced, oldest first. */
  readonly formerly: string[] = [];
  /** Called once the buyers of the former cluster have stopped. */
  onReplace: (() => void) | undefined;
  /** Called after each step that leads to the new cluster. */
  onStep: ((step: string) => void) | undefined;
  #snapshot: { readonly directory: string; readonly atMs: number } | undefined;
  readonly #images = new Map<SimNode, MemoryDiskImage>();
  #imagedMs = 0;

  constructor(
    private readonly site: Site,
    private readonly buyers: Buyers,
    private readonly ledger: Ledger,
    private readonly story: Story,
    private readonly folder: string,
  ) {}

  async saveSnapshot(): Promise<void> {
    const atMs = this.site.cluster.time.nowMs;
    const directory = join(this.folder, `snapshot-${Math.floor(atMs)}`);
    const { code, text } = await this.site.cli('snapshot', 'save', directory);
    if (code !== 0) this.story.fail('LaterCommandsWork', `a healthy cluster saves no snapshot: ${text}`);
    this.#snapshot = { directory, atMs };
  }

  /** Takes an image of every disk, with a pause before each further one. */
  async takeImages(pauseMs: () => number): Promise<void> {
    this.#images.clear();
    this.#imagedMs = this.site.cluster.time.nowMs;
    for (const node of this.site.intact) {
      this.story.tell(`an image of ${node.id} is taken`);
      this.#images.set(node, node.disk.image());
      await this.site.wait(pauseMs());
    }
  }

  /** Restores the snapshot onto empty disks. */
  async fromSnapshot(): Promise<void> {
    const { cluster } = this.site;
    const { directory, atMs } = this.#snapshot!;
    const { manifest, files } = await readSnapshot(directory);
    await this.#replace('a restore', async (clusterId) => {
      this.ledger.beforeRestore(atMs);
      const nodes = this.site.intact;
      await restoreOnto(cluster, nodes, manifest, files, clusterId);
      this.onStep?.('before the first start');
      await this.site.startAll();
    });
  }

  async fromImages(): Promise<void> {
    await this.#replace('disk images', (clusterId) => {
      this.ledger.beforeRestore(this.#imagedMs);
      for (const node of this.site.intact) {
        const image = this.#images.get(node);
        if (image === undefined) node.lost = true;
        else node.disk.restore(image);
      }
      return this.#fromDirectories(clusterId, this.#imagedMs);
    });
  }

  /**
   * Uses the directories of the survivors, which keep running until then. That command warns of every group.
   * @param upToDateMs the time at which every survivor was last up to date
   */
  async fromSurvivors(upToDateMs: number): Promise<void> {
    this.ledger.beforeRecovery(() => true);
    await this.#replace("the survivors' directories", (id) => this.#fromDirectories(id, upToDateMs));
  }

  async #fromDirectories(clusterId: string, takenMs: number): Promise<void> {
    const { site } = this;
    const lost = site.ids.filter((id) => !site.intact.some((node) => node.id === id));
    const options = { takenMs: Math.floor(EPOCH_MS + takenMs), allowGone: true, clusterId };
    await recoverDirectories(site.cluster, lost, options).catch((error: unknown) => {
      if (!(error instanceof CommandFailed)) throw error;
      this.story.fail('ManualLeadsOut', `recover directories: ${error.message}`);
    });
  }

  /** Steps 1 to 5 and 8 of "Restoring" in docs/backup.md. */
  async #replace(source: string, restore: (clusterId: string) => Promise<void>): Promise<void> {
    const { site, story, buyers } = this;
    story.count(`way back: ${source}`);
    story.tell(`a new cluster is made from ${source}`);
    site.shutDown();
    site.cluster.network.heal();
    await buyers.stop();
    const old = buyers.clients[0]!;
    await site.killServices();
    this.onReplace?.();
    this.formerly.push(site.clusterId);
    await restore(`sim-${this.formerly.length}`);
    this.onStep?.('during the first elections');
    await site.wait(3_000);
    const read = await site.driver.drive(attempt(old.tickets.run(MAIN_RUNS[0]!, { timeoutMs: 10_000 })));
    if (!(read instanceof RailkvError))
      story.fail('OldClientsAreRefused', 'a client of the former cluster reads from the new one');
    else story.count(`a client of the former cluster gets ${read.reason}`);
    await site.startAnyServices(this.formerly);
    await buyers.connect();
    buyers.start();
    this.onStep?.('before the reconciliation');
  }
}

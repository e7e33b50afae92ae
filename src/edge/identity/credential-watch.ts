/** Polls the credential files of a process, logs what it reloads, refuses or ignores, and keeps the process's credential report. */
import { type CredentialReport, expiresSoon, mergeReports } from '../../env/credential-report.js';
import type { Env } from '../../env/env.js';
import { FILES_POLL_MS, type ReloadResult } from '../../env/file-set.js';
import { PeriodicTask } from '../../env/periodic-task.js';
import type { WithdrawalSummary } from '../../proto/withdrawal-summary.js';
import { DAY_MS } from '../../rules/dates.js';

/** A warning is logged once a day when a certificate expires in fewer than this many days, and in less than a third of its lifetime. */
const WARN_DAYS = 30;

/** A `FileSet` or `TlsFiles`. */
export interface WatchedFiles {
  reload(retry: boolean): ReloadResult | ReloadResult[];
  report(use: string): CredentialReport;
}

/** A credential report, with the list of withdrawn holders if the process has one. */
export interface ProcessCredentials extends CredentialReport {
  readonly withdrawn?: WithdrawalSummary | undefined;
}

export class CredentialWatch {
  readonly #watched = new Map<string, WatchedFiles>();
  readonly #poller: PeriodicTask;
  /** The warnings that were logged and still apply. */
  #logged: ReadonlySet<string> = new Set();

  /** @param renewal How to renew the certificates, for the expiry warning. */
  constructor(
    private readonly env: Pick<Env, 'clock' | 'log'>,
    private readonly renewal: string,
  ) {
    this.#poller = new PeriodicTask(env.clock, FILES_POLL_MS, () => {
      this.reload();
      this.#warn();
    });
  }

  /** @param use The name of the credential in the log and in the report. */
  watch<Files extends WatchedFiles>(use: string, files: Files): Files {
    this.#watched.set(use, files);
    return files;
  }

  report(): ProcessCredentials {
    return mergeReports([...this.#watched].map(([use, files]) => files.report(use)));
  }

  /** Starts polling the files. */
  start(): void {
    this.#warn();
    this.#poller.start();
  }

  stop(): void {
    this.#poller.stop();
  }

  /** Checks the files now, without waiting for the next poll. */
  reload(): void {
    const { log } = this.env;
    for (const [use, files] of this.#watched)
      for (const result of [files.reload(true)].flat()) {
        if (result === 'taken') log.info({ use }, 'credentials reloaded; new connections use them');
        else if (result !== undefined)
          log.error({ use, why: result.wrong }, 'new credentials are invalid; keeping the old ones');
      }
  }

  #warn(): void {
    const { clock, log } = this.env;
    const { certificates, findings } = this.report();
    const logged = new Set<string>();
    const isNew = (warning: string): boolean => {
      logged.add(warning);
      return !this.#logged.has(warning);
    };
    for (const { use, state, why } of findings) {
      if (state === 'refused' || !isNew(`${use} ${why}`)) continue;
      if (state === 'ignored') log.warn({ use, why }, 'a part of a credential file is ignored');
      else log.warn({ use, why }, 'a credential in use fails a check, so connections may fail');
    }
    for (const certificate of certificates) {
      const { use, notAfterMs, limitedBy } = certificate;
      const daysLeft = Math.floor((notAfterMs - clock.wallMs()) / DAY_MS);
      if (!expiresSoon(certificate, clock.wallMs(), WARN_DAYS * DAY_MS) || !isNew(`${use} ${daysLeft}`))
        continue;
      const fields = { use, until: new Date(notAfterMs).toISOString(), ...(limitedBy && { limitedBy }) };
      const renewal = limitedBy ? 'renew the CA in its chain, and then the certificate' : this.renewal;
      if (daysLeft < 0) log.error(fields, 'a certificate has expired: new connections fail');
      else log.warn({ ...fields, daysLeft }, `a certificate expires soon: ${renewal}`);
    }
    this.#logged = logged;
  }
}

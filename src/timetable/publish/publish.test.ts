import { describe, expect, it } from 'vitest';
import { renderTally, unpublishedAdvice } from '../../cli/commands/timetable/import-report.js';
import { each, fakeClient } from '../../cli/testing/fakes.js';
import { samplePlan } from '../../cli/testing/samples.js';
import {
  planHash,
  RailkvError,
  type RunDetail,
  type RunKey,
  type RunPlan,
  type RunSummary,
  type TicketsApi,
} from '../../client/index.js';
import { LINES_PER_BATCH, type PublishOptions, publicationId, publishTimetable } from './publish.js';
import { refusedRuns } from './tally.js';

const lineOf = (line: string) => ({ line, name: line, stations: [{ code: 'VNP', name: '北京南' }] });
const summaryOf = (plan: RunPlan) => ({
  run: plan.run,
  fromName: '',
  toName: '',
  departureMs: plan.dayStartMs + 32_400_000,
  arrivalMs: plan.dayStartMs + 49_680_000,
  stops: 2,
  planHash: planHash(plan),
});

/** As a list has it, with the names of its ends. */
const listed = (plan: RunPlan, toName = plan.stops.at(-1)?.name ?? '') => ({
  ...summaryOf(plan),
  fromName: plan.stops[0]?.name ?? '',
  toName,
});
const later = (plan: RunPlan, byMs: number): RunPlan => ({ ...plan, dayStartMs: plan.dayStartMs + byMs });
const WHOLE: NonNullable<PublishOptions['whole']> = {
  dates: [{ feedDate: '', date: '2026-12-01', dayStartMs: 0, runs: 1 }],
  idleLines: [],
  leavesOut: () => false,
};

/** Publishes the whole timetable of one line where other lines have trains already. @returns what was published, too */
async function publishBeside(plans: readonly RunPlan[], there: readonly RunSummary[], whole = WHOLE) {
  const published: string[] = [];
  const { tally } = await publish(
    ['88'],
    plans,
    {
      runs: (line) => each(there.filter(({ run }) => run.line === line)),
      run: () => Promise.resolve({ open: true } as RunDetail),
      publish: (plan) => {
        published.push(plan.run.train);
        return Promise.resolve();
      },
    },
    {
      check: () =>
        Promise.resolve({
          lines: [...new Set(there.map(({ run }) => run.line))].filter((line) => line !== '88'),
          names: new Map(),
        }),
      whole,
    },
  );
  return { tally, published };
}

/** Publishes against `tickets`, in a time that only waiting moves. */
async function publish(
  lines: readonly string[],
  plans: readonly RunPlan[],
  tickets: Partial<TicketsApi>,
  more?: Pick<PublishOptions, 'whole' | 'check'>,
) {
  let time = 0;
  const progress: number[] = [];
  const tally = await publishTimetable({
    client: fakeClient({
      tickets: {
        registerLines: (batch) => Promise.resolve({ lines: [], created: batch.length }),
        runs: () => each([]),
        ...tickets,
      },
    }),
    lines: lines.map(lineOf),
    runs: () => plans,
    ...more,
    nowMs: () => time,
    wait: (ms) => {
      time += ms;
      return Promise.resolve();
    },
    onProgress: (done) => void progress.push(done),
    giveUpAfterMs: 5_000,
  });
  return { tally, progress, time };
}

describe('an import', () => {
  it('reports published runs that sell from stops where boarding is not allowed', async () => {
    const plan = samplePlan('jinghu', 'G1');
    const stops = plan.stops.map((stop, at) => (at === 0 ? { ...stop, boarding: 'none' as const } : stop));
    const there = { runs: () => each([summaryOf(plan)]), run: async () => plan as RunDetail };
    const { tally } = await publish(['jinghu'], [{ ...plan, stops }], there);
    expect(tally).toMatchObject({ alreadyThere: 0, otherPlan: [`jinghu G1 ${plan.run.date}`] });
    const closed = { runs: () => each([summaryOf({ ...plan, stops })]) };
    expect((await publish(['jinghu'], [{ ...plan, stops }], closed)).tally.alreadyThere).toBe(1);
  });

  it('registers the former names of stations as aliases', async () => {
    const registered: unknown[] = [];
    const tickets: Partial<TicketsApi> = {
      registerLines: (batch) => {
        registered.push(...batch.flatMap(({ stations }) => stations));
        return Promise.resolve({ lines: [], created: 0 });
      },
    };
    const check = () => Promise.resolve({ lines: [], names: new Map([['VNP', '北京永定门']]) });
    await publish(['jinghu'], [], tickets, { check });
    expect(registered).toEqual([{ code: 'VNP', name: '北京南', also: ['北京永定门'] }]);
  });

  it('registers all lines, in batches, before it publishes a run', async () => {
    const lines = Array.from({ length: LINES_PER_BATCH + 1 }, (_, at) => `line-${at}`);
    const calls: string[] = [];
    const { tally } = await publish(lines, [samplePlan('line-0', 'G1')], {
      registerLines: (batch) => {
        calls.push(`register ${batch.length}`);
        return Promise.resolve({ lines: [], created: 1 });
      },
      publish: (plan) => {
        calls.push(`publish ${plan.run.train}`);
        return Promise.resolve();
      },
    });
    expect(calls).toEqual([`register ${LINES_PER_BATCH}`, 'register 1', 'publish G1']);
    expect(tally).toMatchObject({ lines: LINES_PER_BATCH + 1, created: 2, published: 1 });
  });

  it('skips runs that are already published', async () => {
    const plans = [samplePlan('jinghu', 'G1'), samplePlan('jinghu', 'G2')];
    const published: string[] = [];
    const { tally, progress } = await publish(['jinghu'], plans, {
      runs: () => each([summaryOf(plans[0]!)]),
      publish: (plan) => {
        published.push(plan.run.train);
        return Promise.resolve();
      },
    });
    expect(published).toEqual(['G2']);
    expect(tally).toMatchObject({ published: 1, alreadyThere: 1, left: 0 });
    expect(progress.at(-1)).toBe(2);
  });

  it('skips a train that is published under another of its names, and no other train', async () => {
    const there = ['4711', 'Star/old-id', '12.0'].map((train) => summaryOf(samplePlan('jinghu', train)));
    const published: string[] = [];
    const plans = [
      { ...samplePlan('jinghu', '8471'), alsoCalled: ['4711'] },
      samplePlan('jinghu', '12'),
      samplePlan('jinghu', 'Star/new-id'),
      { ...samplePlan('jinghu', 'Star/later'), dayStartMs: 1 },
      { ...samplePlan('jinghu', '8472'), alsoCalled: ['4712'] },
    ];
    const { tally } = await publish(['jinghu'], plans, {
      runs: () => each(there),
      publish: (plan) => {
        published.push(plan.run.train);
        return Promise.resolve();
      },
    });
    expect(published).toEqual(['Star/later', '8472']);
    expect(tally).toMatchObject({ published: 2, alreadyThere: 3 });
  });

  it('treats a train with a new time and trip id as a change of the published one', async () => {
    const [early, late] = [samplePlan('88', 'Star/t1'), samplePlan('88', 'Star/t2')].map(summaryOf);
    const plans = [
      later(samplePlan('88', 'Star/u1'), 300_000),
      later(samplePlan('88', 'Star/u2'), 7_200_000),
      later(samplePlan('88', 'Star/u3'), 9_000_000),
    ];
    const there = [early!, { ...late!, departureMs: late!.departureMs + 7_200_000 }];
    const { tally, published } = await publishBeside(plans, there);
    expect(tally.otherPlan).toEqual(['88 Star/t1 2026-12-01', '88 Star/t2 2026-12-01']);
    expect(published).toEqual(['Star/u3']);
  });

  it('adds a train beside others of its number where the timetable only adds trains', async () => {
    const published: string[] = [];
    const { tally } = await publish(['jinghu'], [later(samplePlan('jinghu', 'Star'), 7_200_000)], {
      runs: () => each(['Star/t1', 'Star/t2'].map((train) => summaryOf(samplePlan('jinghu', train)))),
      publish: (plan) => {
        published.push(plan.run.train);
        return Promise.resolve();
      },
    });
    expect(published).toEqual(['Star']);
    expect(tally.otherPlan).toEqual([]);
  });

  it('tells trains of one number apart by where they go, if they run at the same times', async () => {
    const [out, back] = ['t1', 't2'].map((id) => samplePlan('88', `Star/${id}`));
    const turned = (plan: RunPlan): RunPlan => {
      const [from, to] = plan.stops;
      return {
        ...plan,
        stops: [
          { ...from!, station: to!.station, name: to!.name },
          { ...to!, station: from!.station, name: from!.name },
        ],
      };
    };
    const plans = [samplePlan('88', 'Star/u1'), turned(samplePlan('88', 'Star/u2'))];
    const { tally, published } = await publishBeside(plans, [listed(out!), listed(turned(back!))]);
    expect(published).toEqual([]);
    expect(tally).toMatchObject({ alreadyThere: 2, cancelled: [] });
  });

  it("recognises a renumbered line if it has most of the old line's trains", async () => {
    const there = [
      ...['G1', 'G2', 'G3', 'G5', 'G6'].map((train) => listed(samplePlan('17', train))),
      listed(samplePlan('other', 'G4'), 'Elsewhere'),
      listed(samplePlan('other', 'G7')),
    ];
    const plans = [
      samplePlan('88', 'G1'),
      later(samplePlan('88', 'G2'), 300_000),
      samplePlan('88', 'G4'),
      samplePlan('88', 'G6'),
    ];
    // G5 is in the timetable, and cannot be published.
    const whole = { ...WHOLE, leavesOut: ({ line, train }: RunKey) => line === '88' && train === 'G5' };
    const { tally, published } = await publishBeside(plans, there, whole);
    expect(tally).toMatchObject({ alreadyThere: 2, otherPlan: ['17 G2 2026-12-01'] });
    expect(published).toEqual(['G4']);
    expect(tally.cancelled).toMatchObject([{ line: '17', train: 'G3' }]);
  });

  it("does not claim another railway's line just because both list a through train", async () => {
    const there = ['EC1', '2', '3'].map((train) => listed(samplePlan('harbour', train)));
    const plans = [samplePlan('88', 'EC1'), later(samplePlan('88', '3'), 7_200_000), samplePlan('88', '4')];
    const { tally, published } = await publishBeside(plans, [...there, listed(samplePlan('harbour', '5'))]);
    expect(published).toEqual(['3', '4']);
    expect(tally).toMatchObject({ alreadyThere: 1, otherPlan: [], cancelled: [] });
  });

  it('names trains on sale that the timetable does not have, on lines without any train too', async () => {
    const [kept, gone, closed, other] = ['G1', 'G2', 'G3', 'G4'].map((train) => samplePlan('jinghu', train));
    const idle = { ...samplePlan('huning', 'G7') };
    const plans = { jinghu: [kept!, gone!, closed!, other!], huning: [idle] };
    const whole = {
      dates: [{ feedDate: '', date: '2026-12-01', dayStartMs: 0, runs: 1 }],
      idleLines: ['huning', 'unknown'],
      leavesOut: ({ train }: RunKey) => train === 'G4',
    };
    const there: Partial<TicketsApi> = {
      lines: () => Promise.resolve([{ line: 'huning', name: 'huning', group: 3 }]),
      runs: (line) => each(plans[line as keyof typeof plans].map(summaryOf)),
      run: (run) => Promise.resolve({ open: run.train !== 'G3', inventory: [] } as unknown as RunDetail),
    };
    const { tally } = await publish(['jinghu'], [kept!], there, { whole });
    expect(tally.cancelled.map(({ train }) => train)).toEqual(['G7', 'G2']);
    expect(renderTally(tally)).toContain('2 runs on sale that this timetable does not have on that date:');
    expect(unpublishedAdvice(tally).next).toContain(
      'railkv run cancel --line jinghu --train G2 --date 2026-12-01',
    );
    expect((await publish(['jinghu'], [kept!], there)).tally.cancelled).toEqual([]);
  });

  it('retries through a leader failure with the same request id', async () => {
    const ids: (string | undefined)[] = [];
    const { tally } = await publish(['jinghu'], [samplePlan('jinghu', 'G1')], {
      publish: (_plan, options) => {
        ids.push(options?.requestId);
        if (ids.length === 1) return Promise.reject(new RailkvError('UNKNOWN', 'the leader went away'));
        if (ids.length === 2) return Promise.reject(new RailkvError('NO_LEADER', 'an election is under way'));
        return Promise.resolve();
      },
    });
    expect(tally.published).toBe(1);
    expect(new Set(ids)).toEqual(new Set([publicationId(samplePlan('jinghu', 'G1'))]));
  });

  it('takes a new request id where the first was abandoned while the cluster was busy', async () => {
    const ids: (string | undefined)[] = [];
    const { tally } = await publish(['jinghu'], [samplePlan('jinghu', 'G1')], {
      publish: (_plan, options) => {
        ids.push(options?.requestId);
        return ids.length < 3
          ? Promise.reject(new RailkvError('ABANDONED', 'asked for before it came'))
          : Promise.resolve();
      },
    });
    expect(tally).toMatchObject({ published: 1 });
    expect(refusedRuns(tally)).toBe(0);
    expect(new Set(ids).size).toBe(3);
  });

  it('counts refusals by reason, with an example, and publishes the rest', async () => {
    const plans = ['G1', 'G2', 'G3'].map((train) => samplePlan('jinghu', train));
    const { tally } = await publish(['jinghu'], plans, {
      publish: (plan) =>
        plan.run.train === 'G2'
          ? Promise.resolve()
          : Promise.reject(new RailkvError('INVALID_REQUEST', 'a train needs seats')),
    });
    expect(tally.published).toBe(1);
    expect(refusedRuns(tally)).toBe(2);
    expect(renderTally(tally)).toContain(
      'refused 2: a train needs seats (INVALID_REQUEST), for example jinghu G1 2026-12-01',
    );
  });

  it('lists a run that the cluster has with another plan, and does not count it as there', async () => {
    const { tally } = await publish(['jinghu'], [samplePlan('jinghu', 'G1')], {
      publish: () => Promise.reject(new RailkvError('RUN_EXISTS', 'it is there')),
    });
    expect(tally).toMatchObject({
      published: 0,
      alreadyThere: 0,
      otherPlan: ['jinghu G1 2026-12-01'],
    });
    expect(renderTally(tally)).toContain(
      '1 run already published with a different plan, and left unchanged:\n  jinghu G1 2026-12-01\n',
    );
  });

  it('leaves a retired run alone', async () => {
    const { tally } = await publish(['jinghu'], [samplePlan('jinghu', 'G1')], {
      publish: () => Promise.reject(new RailkvError('RUN_RETIRED', 'it is archived')),
    });
    expect([tally.retired, refusedRuns(tally)]).toEqual([1, 0]);
  });

  it('reads a run that has no hash, lists only its date, and ignores a renamed station', async () => {
    const plan = samplePlan('jinghu', 'G1');
    const { planHash: _, ...old } = summaryOf(plan);
    const dates = new Set<string | undefined>();
    const tallyFor = async (there: RunPlan) => {
      const runs: TicketsApi['runs'] = (_line, options) => {
        dates.add(options?.date);
        return each([old]);
      };
      return (await publish(['jinghu'], [plan], { runs, run: async () => there as RunDetail })).tally;
    };
    const renamed = { ...plan, stops: plan.stops.map((stop) => ({ ...stop, name: 'Former' })) };
    expect(await tallyFor(renamed)).toMatchObject({ alreadyThere: 1 });
    expect((await tallyFor({ ...plan, coaches: [] })).otherPlan).toHaveLength(1);
    expect([...dates]).toEqual([plan.run.date]);
  });

  it('lists a published run whose departure differs, without sending a publish request', async () => {
    const plan = samplePlan('jinghu', 'G1');
    const { tally } = await publish(['jinghu'], [plan], {
      runs: () => each([{ ...summaryOf(plan), departureMs: summaryOf(plan).departureMs + 60_000 }]),
    });
    expect(tally).toMatchObject({ alreadyThere: 0, otherPlan: ['jinghu G1 2026-12-01'] });
  });

  it('shows ten of many runs with another plan, and says where all are', async () => {
    const plans = Array.from({ length: 12 }, (_, at) => samplePlan('jinghu', `G${at}`));
    const { tally } = await publish(['jinghu'], plans, {
      publish: () => Promise.reject(new RailkvError('RUN_EXISTS', 'it is there')),
    });
    expect(tally.otherPlan).toHaveLength(12);
    expect(renderTally(tally)).toContain('and 2 more: -o json lists all');
  });

  it('gives up when the cluster stays unavailable, and reports the remaining runs', async () => {
    const plans = ['G1', 'G2'].map((train) => samplePlan('jinghu', train));
    const { tally, time } = await publish(['jinghu'], plans, {
      publish: () => Promise.reject(new RailkvError('UNREACHABLE', 'nobody answers')),
    });
    expect(tally).toMatchObject({ published: 0, left: 2 });
    expect(time).toBeGreaterThan(5_000);
    expect(unpublishedAdvice(tally).aside).toContain(
      'error: 2 runs left: the cluster stopped responding: nobody answers',
    );
    expect(unpublishedAdvice(tally).next).toContain('run the same import again');
  });

  it('does not try each of thousands of runs once it has given up', async () => {
    const plans = Array.from({ length: 5_000 }, (_, at) => samplePlan('jinghu', `G${at}`));
    const tried = new Set<string>();
    const { tally } = await publish(['jinghu'], plans, {
      publish: (plan) => {
        tried.add(plan.run.train);
        return Promise.reject(new RailkvError('UNREACHABLE', 'nobody answers'));
      },
    });
    expect(tally.left).toBe(5_000);
    expect(tried.size).toBeLessThan(2_000);
  });

  it('reports a stall with the remaining wait and the cause', async () => {
    const notes: string[] = [];
    let time = 0;
    let look = (): void => undefined;
    let looking = true;
    await publishTimetable({
      client: fakeClient({
        tickets: {
          registerLines: () => Promise.resolve({ lines: [], created: 1 }),
          runs: () => each([]),
          publish: () => {
            if (time >= 10_000) return Promise.resolve();
            return Promise.reject(new RailkvError('UNREACHABLE', 'nobody listens there'));
          },
        },
      }),
      lines: [lineOf('jinghu')],
      runs: () => [samplePlan('jinghu', 'G1')],
      nowMs: () => time,
      wait: () => {
        time += 5_000;
        look();
        return Promise.resolve();
      },
      everySecond: (given) => {
        look = given;
        return () => {
          looking = false;
        };
      },
      onProgress: (_done, note) => void notes.push(note),
    });
    expect(notes).toContain('no response; giving up in 55 s: nobody listens there');
    expect(looking).toBe(false);
  });

  it('fails when the lines are rejected, because runs cannot be routed without them', async () => {
    const refused = publish(['jinghu'], [samplePlan('jinghu', 'G1')], {
      registerLines: () => Promise.reject(new RailkvError('INVALID_REQUEST', 'too many stations')),
    });
    await expect(refused).rejects.toThrow('too many stations');
  });
});

describe('the request id of a publication', () => {
  it('follows from the plan alone', () => {
    expect(publicationId(samplePlan('jinghu', 'G1'))).toBe(publicationId(samplePlan('jinghu', 'G1')));
    expect(publicationId(samplePlan('jinghu', 'G1')).length).toBeLessThanOrEqual(64);
  });

  it('is another one for another plan of the same run', () => {
    const plan = samplePlan('jinghu', 'G1');
    const amended = { ...plan, coaches: plan.coaches.map((coach) => ({ ...coach, rows: 3 })) };
    expect(publicationId(amended)).not.toBe(publicationId(plan));
  });
});

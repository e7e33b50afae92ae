/** The plain keys that hold the sources of timetables with their settings. They are written from cluster level 33 on. */
import { z } from 'zod';

export const SOURCE_KEYS = { from: 'railkv-timetable/sources/', to: 'railkv-timetable/sources0' } as const;

/** The parts of the records that exceed the size of a value. */
export const SOURCE_PARTS = 'railkv-timetable/source-parts/';

/** The faults that imports have found in the settings of a source, for `railkv status`. */
export const NOTICE_KEYS = { from: 'railkv-timetable/notices/', to: 'railkv-timetable/notices0' } as const;

/** `message` is the first of `count` notices about the source `id`. */
export const noticeSchema = z.object({ id: z.string(), message: z.string(), count: z.number() });
export type SourceNotice = z.output<typeof noticeSchema>;

/** GTFS days of the week and times of day. */

/** Returns the day of the week, from 0 for Monday to 6 for Sunday. */
export function weekday(date: string): number {
  return (new Date(`${date}T00:00:00Z`).getUTCDay() + 6) % 7;
}

/**
 * Parses a GTFS time (HH:MM:SS). It also accepts forms that spreadsheets produce, such as 8:00, 8.00, 8h00 and 8:00 PM.
 * @returns seconds since the start of the service day, which may exceed 86,400, or undefined if the text is not a time
 */
export function gtfsTime(text: string): number | undefined {
  const parts = /^(\d{1,3}):([0-5]\d):([0-5]\d)$/.exec(text);
  return parts === null ? spelledTime(text) : seconds(Number(parts[1]), parts[2], parts[3]);
}

const SPELLED =
  /^(?:(\d) days?,? )?(上午|下午)? ?(\d{1,3})([:.h])([0-5]\d)(?:[:.]([0-5]\d)(?:\.0+)?)? ?(?:([ap])\.? ?m\.?)?$/;

function spelledTime(text: string): number | undefined {
  const parts = SPELLED.exec(text.normalize('NFKC').trim().toLowerCase());
  if (parts === null) return undefined;
  const [, days = '0', before, hour = '', point, minute, second, after] = parts;
  // Reject values such as 0.33, because a spreadsheet may write 08:00 that way, as a fraction of a day.
  if (Number(hour) === 0 && point === '.' && second === undefined) return undefined;
  const half = before === undefined ? after : before === '上午' ? 'a' : 'p';
  if (half === undefined) return seconds(24 * Number(days) + Number(hour), minute, second);
  if (Number(hour) < 1 || Number(hour) > 12) return undefined;
  return seconds((Number(hour) % 12) + (half === 'p' ? 12 : 0), minute, second);
}

function seconds(hours: number, minute = '0', second = '0'): number {
  return hours * 3_600 + Number(minute) * 60 + Number(second);
}

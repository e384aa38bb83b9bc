// All timestamps and durations in the UI are in milliseconds.
export const second = 1000;
export const minute = 60 * second;
export const hour = 60 * minute;
export const day = 24 * hour;
export const year = 365 * day;

const formatUnits = { y: year, d: day, h: hour, m: minute, s: second, ms: 1 };
const words = { sec: second, second, min: minute, minute, hr: hour, hour, day, week: 7 * day, month: 30 * day, year };
const symbols: Record<string, number> = { ...formatUnits, w: words.week, M: words.month };
const unitsByWord = new Map(Object.entries(words));
const part = /(\d+(?:\.\d+)?)\s*([a-z]+)\s*/gi;

const sizeOf = (unit: string) => (Object.hasOwn(symbols, unit) ? symbols[unit] : (unitsByWord.get(unit.toLowerCase().replace(/s$/, "")) ?? NaN));

/** Parses `1h30m`, `5 min`, `2 hours` or a number of seconds. A month is 30 days. */
export function parseDuration(text: string): number | undefined {
  const normalized = text.trim().replace(/^[\d.]+$/, "$&s");
  const total = Math.round([...normalized.matchAll(part)].reduce((sum, [, count, unit]) => sum + Number(count) * sizeOf(unit), 0));
  return normalized.replace(part, "") === "" && total > 0 && total <= 1000 * year ? total : undefined;
}

/** Formats an exact PromQL duration: `1h30m`. */
export function formatDuration(duration: number): string {
  let rest = Math.round(duration);
  let text = "";
  for (const [unit, size] of Object.entries(formatUnits)) {
    if (rest >= size) text += `${Math.floor(rest / size)}${unit}`;
    rest %= size;
  }
  return text || "0s";
}

/** Formats the two largest units for display: `1 h 30 min`. */
export function humanizeDuration(duration: number): string {
  const parts = [...formatDuration(duration).matchAll(part)].slice(0, 2);
  return parts.map(([, count, unit]) => `${count} ${unit === "m" ? "min" : unit}`).join(" ");
}

export const timeSince = (time: number) => humanizeDuration(Math.max(0, Math.round((Date.now() - time) / second)) * second);

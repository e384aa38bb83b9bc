import type { ChartQuery } from "../api/charts";
import { parseDuration } from "../text/duration";

/** What an alert watches: the query of a chart, and the keys of its rule's `chart` that are not the condition. */
export type Subject = ChartQuery & { title: string; unit?: string; scale?: string; column?: string; range: string; step?: string };

export interface Condition {
  kind: "above" | "below" | "silent";
  threshold: number;
  /** How long the value must be beyond the threshold, or the series silent. */
  duration: number;
  /** Whether the alert of a series that falls silent keeps firing. Undefined where a missing row says nothing about the series. */
  survivesSilence?: boolean;
}

/** Reads how long a condition must hold, which may be zero or empty; undefined if the text is no duration. */
export const waitOf = (text = "") => (/^(0[smh]?)?$/.test(text) ? 0 : parseDuration(text));

import type { LabelMap } from "../../api/monitoring";
import { labelsText, toLabels } from "../../promql/labels";
import { second } from "../../text/duration";
import { matchesSearch } from "../../text/strings";

/** An entry of a list that can be filtered. */
export interface Entry {
  state: string;
  /** The text that a search looks at. */
  text: string;
}

/** An empty state matches every entry. */
export const filterEntries = <T extends Entry>(entries: T[], state: string, search: string) =>
  entries.filter((entry) => (!state || entry.state === state) && (!search || matchesSearch(entry.text, search)));

export const labelMapText = (labels: LabelMap = {}) => labelsText(toLabels(labels));

/** Long lists are refreshed less often: 5,000 targets take megabytes. */
export const refreshInterval = (entries: number) => Math.max(5 * second, 6 * entries);

/** The API reports "never" as the year 1. */
export const parseEventTime = (text: string) => (Date.parse(text) > 0 ? Date.parse(text) : undefined);

/** Discovered labels determine a target's URL, so any other scheme, such as `javascript:`, must not become a link. */
export const isWebUrl = (url: string) => /^https?:\/\//i.test(url);

import type { Dashboard } from "../../api/dashboards";
import { access } from "../../api/status";
import type { View } from "../../state/view";
import { hour, parseDuration } from "../../text/duration";

export const canEdit = () => /write|dashboards/.test(access.value?.allow ?? "");

export const listView: Partial<View> = { page: "dashboards", tab: "", match: "", db: "", variables: [], live: undefined };

/** The view of a dashboard with its default time range and refresh interval. */
export const viewOf = (id: string, { range = "", refresh = "" }: Pick<Dashboard, "range" | "refresh">): Partial<View> => ({
  ...listView,
  tab: id,
  queries: [""],
  range: parseDuration(range) ?? hour,
  end: undefined,
  step: undefined,
  live: parseDuration(refresh),
});

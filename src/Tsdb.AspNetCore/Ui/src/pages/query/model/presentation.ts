import { computed } from "@preact/signals";
import { heatScene, lineScene, type StyledLine, withExemplars } from "../../../chart/scene";
import { nameLabel } from "../../../promql/labels";
import { belongsTo } from "../../../series/exemplars";
import { hasObservations, heatmapOf } from "../../../series/heatmap";
import { seriesName } from "../../../series/lines";
import { queryAt, queryLetter } from "../../../series/response";
import { gray } from "../../../series/styles";
import { view } from "../../../state/url";
import type { View } from "../../../state/view";
import { exemplars } from "./exemplars";
import { result, styleAssignments } from "./runner";

// Each setting is observed separately, so that a zoom or a time zone change does not rebuild the scene.
const setting = <Name extends keyof View>(name: Name) => computed(() => view.value[name]);
const [hide, only, heat, min, max] = [setting("hide"), setting("only"), setting("heat"), setting("min"), setting("max")];
const [zero, log, stack] = [setting("zero"), setting("log"), setting("stack")];

/** The value of `heat` that selects lines; any other value is a histogram ID. */
export const asLines = "0";

export interface LegendRow extends StyledLine {
  isShown: boolean;
}

export const legendRows = computed((): LegendRow[] => {
  if (!result.value) return [];
  const { lines, differing, hasSeveralQueries, targets } = result.value;
  const isolated = lines.find((line) => line.id === only.value);
  const hidden = new Set(hide.value);
  return lines.map((line) => {
    const title = new Map(hasSeveralQueries ? [["query", queryLetter(line.position)]] : []);
    for (const [name, value] of line.labels) if (differing.includes(name)) title.set(name, value);
    if (title.size === Number(hasSeveralQueries)) title.set(nameLabel, seriesName(line.labels, queryAt(targets, line.position)));
    const style = styleAssignments.value.indexOf(line.id);
    return { line, title, style: style === gray && line === isolated ? 0 : style, isShown: isolated ? line === isolated : !hidden.has(line.id) };
  });
});

/** The histogram shown as a heatmap, if any. */
export const distribution = computed(() => {
  const all = heat.value === asLines ? [] : (result.value?.distributions ?? []);
  return all.find(({ id }) => id === heat.value) ?? all.find(hasObservations) ?? all.at(0);
});

const plainScene = computed(() => {
  if (!result.value) return undefined;
  const { grid } = result.value;
  if (distribution.value) return heatScene(heatmapOf(distribution.value, grid), grid);
  const options = { zero: zero.value, log: log.value, stack: stack.value, min: Number(min.value || NaN), max: Number(max.value || NaN) };
  const rows = legendRows.value.filter((row) => row.isShown);
  return lineScene(rows, grid, options);
});

export const scene = computed(() => {
  if (!plainScene.value || !exemplars.value.length) return plainScene.value;
  const drawn = distribution.value ? [distribution.value] : plainScene.value.traces.map(({ line }) => line);
  return withExemplars(
    plainScene.value,
    exemplars.value.filter((exemplar) => drawn.some(({ position, labels }) => position === exemplar.position && belongsTo(exemplar, labels))),
  );
});

import type { Panel } from "../api/dashboards";
import { keyOf } from "./layout";
import type { Bindings } from "./variables";

/** Each copy sends its own queries. */
export const maxCopies = 50;

/** A panel as it is shown, perhaps for one value of a variable. */
export interface Copy {
  key: string;
  panel: Panel;
  bindings: Bindings;
  /** True if the variable has more values than are shown. */
  isCut: boolean;
}

export const originalOf = (panel: Panel, bindings: Bindings): Copy => ({ key: String(keyOf(panel)), panel, bindings, isCut: false });

/** Repeats each panel, and each section with its panels, for the selected values of its variable. */
export function copiesOf(panels: Panel[], bindings: Bindings): Copy[] {
  const groups: Panel[][] = [];
  for (const panel of panels) {
    if (panel.type === "section" || !groups.length) groups.push([]);
    groups[groups.length - 1].push(panel);
  }
  const within = (group: Panel[], outer: Bindings, suffix: string) =>
    group.flatMap((panel) => repeated({ ...originalOf(panel, outer), key: keyOf(panel) + suffix }));
  return groups.flatMap((group) => {
    const [first, ...rest] = group;
    if (first.type !== "section") return within(group, bindings, "");
    return repeated(originalOf(first, bindings)).flatMap((section) => [section, ...within(rest, section.bindings, ` ${section.key}`)]);
  });
}

function repeated(original: Copy): Copy[] {
  const { key, panel, bindings } = original;
  const binding = bindings.get(panel.repeat ?? "");
  if (!panel.repeat || !binding?.values.length) return [original];
  const { repeat } = panel;
  return binding.values.slice(0, maxCopies).map((value) => ({
    key: `${key} ${JSON.stringify(value)}`,
    panel,
    bindings: new Map(bindings).set(repeat, { ...binding, values: [value], pattern: undefined, isAll: false }),
    isCut: binding.values.length > maxCopies,
  }));
}

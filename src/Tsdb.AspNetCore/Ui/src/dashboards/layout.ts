import type { Dashboard, Panel } from "../api/dashboards";

export const columns = 24;
export const rowPx = 38;
export const minHeight = 2;
export const maxHeight = 40;

export const widthOf = (panel: Panel) => panel.width ?? 12;
export const heightOf = (panel: Panel) => panel.height ?? 8;

/** Identifies a panel across edits and moves, so that it keeps its data. Copying an object keeps a symbol, and JSON omits it. */
const key = Symbol("key");
let lastKey = 0;

export const keyOf = (panel: Panel) => (panel as Panel & { [key]?: number })[key];
export const withNewKey = (panel: Panel) => ({ ...panel, [key]: ++lastKey }) as Panel;
export const withKeys = (dashboard: Dashboard): Dashboard => ({ ...dashboard, panels: dashboard.panels.map(withNewKey) });

export const moved = <T>(items: T[], from: number, to: number) => items.toSpliced(from, 1).toSpliced(to, 0, items[from]);

/** Returns the panels that are not in a collapsed section. */
export function visiblePanels<T extends Pick<Panel, "type">>(panels: T[], isCollapsed: (section: T) => boolean): T[] {
  let isHidden = false;
  return panels.filter((panel) => {
    if (panel.type === "section") isHidden = isCollapsed(panel);
    return panel.type === "section" || !isHidden;
  });
}

import { indexAt, timeAt } from "../series/grid";
import type { Heatmap } from "../series/heatmap";
import type { Surface } from "./Surface";

/** The CSS variables of the color scale, from low to high counts. */
export const shades = Array.from({ length: 8 }, (_, i) => `--heat-${i}`);

export function paintHeatmap(surface: Surface, { grid, bounds, columns, maxCount }: Heatmap) {
  const { context } = surface;
  const colors = shades.map((shade) => surface.color(shade));
  const y = (row: number) => Math.round((1 - row / (bounds.length - 1)) * surface.height);
  for (let i = indexAt(grid, surface.interval.start); i <= indexAt(grid, surface.interval.end); i++) {
    const [left, right] = [i - 0.5, i + 0.5].map((edge) => Math.round(surface.x(timeAt(grid, edge))));
    for (const { from, to, count } of columns[i]) {
      const [top, bottom] = [y(to), y(from)];
      context.fillStyle = colors[Math.ceil((count / maxCount) * colors.length) - 1];
      context.fillRect(left, top, Math.max(1, right - left), Math.max(1, bottom - top));
    }
  }
}

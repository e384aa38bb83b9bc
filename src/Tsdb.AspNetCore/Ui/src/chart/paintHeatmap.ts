import type { Heatmap } from "../series/heatmap";
import type { Surface } from "./Surface";

/** The CSS variables of the color scale, from low to high counts. */
export const shades = Array.from({ length: 8 }, (_, i) => `--heat-${i}`);

export function paintHeatmap(surface: Surface, { bounds, columns, maxCount }: Heatmap) {
  const { context } = surface;
  const colors = shades.map((shade) => surface.color(shade));
  const y = (row: number) => Math.round((1 - row / (bounds.length - 1)) * surface.height);
  for (let i = surface.first; i <= surface.last; i++) {
    const [left, right] = [Math.round(surface.x(i - 0.5)), Math.round(surface.x(i + 0.5))];
    for (const { from, to, count } of columns[i]) {
      const [top, bottom] = [y(to), y(from)];
      context.fillStyle = colors[Math.ceil((count / maxCount) * colors.length) - 1];
      context.fillRect(left, top, Math.max(1, right - left), Math.max(1, bottom - top));
    }
  }
}

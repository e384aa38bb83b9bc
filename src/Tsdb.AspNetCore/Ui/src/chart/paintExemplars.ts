import type { Surface } from "./Surface";
import type { PlacedExemplar } from "./scene";

/** Paints a diamond for each exemplar, outlined so that it stands out from lines and heatmap cells. */
export function paintExemplars(surface: Surface, exemplars: PlacedExemplar[]) {
  const { context, ratio } = surface;
  const radius = 5 * ratio;
  context.fillStyle = surface.color("--ink");
  context.strokeStyle = surface.color("--card");
  context.lineWidth = ratio;
  context.setLineDash([]);
  for (const { time, height } of exemplars) {
    const [x, y] = [surface.x(time), (1 - height) * surface.height];
    context.beginPath();
    context.moveTo(x, y - radius);
    context.lineTo(x + radius, y);
    context.lineTo(x, y + radius);
    context.lineTo(x - radius, y);
    context.closePath();
    context.fill();
    context.stroke();
  }
}

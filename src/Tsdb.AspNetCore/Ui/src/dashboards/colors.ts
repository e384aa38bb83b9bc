import { clamp } from "../text/numbers";

export const colorNames = ["green", "yellow", "orange", "red", "blue", "purple", "gray", "text"];

/** The relative luminances that have a contrast ratio of 3:1 against the card in both themes. */
const [darkest, lightest] = [0.14, 0.29];

/** Returns the name of a CSS variable, or a color that is darkened or lightened until it is visible in both themes. */
export function themedColor(color: string): string {
  if (!/^#[\da-f]{6}$/i.test(color)) return color === "text" ? "--ink" : color === "gray" ? "--muted" : `--${color}`;
  const linear = [1, 3, 5].map((at) => (Number.parseInt(color.slice(at, at + 2), 16) / 255) ** 2.2);
  const luminance = 0.2126 * linear[0] + 0.7152 * linear[1] + 0.0722 * linear[2];

  // A dark theme's background marks what is idle or free. Lightened, it would look like a load.
  if (luminance < 0.025 && linear[2] > linear[0]) return "--muted";
  const target = clamp(luminance, darkest, lightest);

  // Scaling keeps the hue. What a channel cannot provide is made up with white.
  const factor = luminance ? Math.min(target / luminance, 1 / Math.max(...linear)) : 0;
  const white = (target - factor * luminance) / (1 - factor * luminance);
  return `rgb(${linear.map((channel) => Math.round(255 * (factor * channel * (1 - white) + white) ** (1 / 2.2))).join(" ")})`;
}

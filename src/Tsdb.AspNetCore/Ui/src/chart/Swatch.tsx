import { colorOf, cssColor, dashOf } from "../series/styles";

export const Swatch = ({ style, color = colorOf(style) }: { style: number; color?: string }) => (
  <svg class="swatch" viewBox="0 0 24 4" aria-hidden="true">
    <path d="M0 2h24" stroke={cssColor(color)} stroke-width="3" stroke-dasharray={dashOf(style).join(" ")} />
  </svg>
);

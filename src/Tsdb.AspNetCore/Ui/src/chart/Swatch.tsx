import { colorOf, dashOf } from "../series/styles";

export const Swatch = ({ style }: { style: number }) => (
  <svg class="swatch" viewBox="0 0 24 4" aria-hidden="true">
    <path d="M0 2h24" stroke={`var(${colorOf(style)})`} stroke-width="3" stroke-dasharray={dashOf(style).join(" ")} />
  </svg>
);

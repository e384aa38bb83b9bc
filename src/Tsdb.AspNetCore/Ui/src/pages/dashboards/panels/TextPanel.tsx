import { interpolateText } from "../../../dashboards/variables";
import type { BodyProps } from "./useLines";

export const TextPanel = ({ panel, bindings }: BodyProps) => (
  // biome-ignore lint/a11y/noNoninteractiveTabindex: a long text scrolls
  <p class="panel-message panel-text" tabIndex={0}>
    <bdi>{interpolateText(panel.description ?? "", bindings)}</bdi>
  </p>
);

import { useRef } from "preact/hooks";
import type { Panel } from "../../../api/dashboards";
import { columns, heightOf, maxHeight, minHeight, rowPx, widthOf } from "../../../dashboards/layout";
import { clamp } from "../../../text/numbers";
import { Icon } from "../../../widgets/Icon";

const arrows: Record<string, [x: number, y: number]> = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };

const onArrow = (act: (x: number, y: number) => void) => (event: KeyboardEvent) => {
  if (!arrows[event.key]) return;
  const handle = event.currentTarget as HTMLElement;
  event.preventDefault();
  act(...arrows[event.key]);
  requestAnimationFrame(() => handle.focus()); // an element loses the focus when it is moved
};

/** Follows the pointer until it is released. */
function drag(start: PointerEvent, onMove: (event: PointerEvent) => void, onEnd?: (isDropped: boolean) => void) {
  if (start.button !== 0) return;
  start.preventDefault();
  const listening = new AbortController();
  const end = ({ type }: Event) => {
    listening.abort();
    onEnd?.(type === "pointerup");
  };
  addEventListener("pointermove", onMove, { signal: listening.signal });
  for (const type of ["pointerup", "pointercancel"]) addEventListener(type, end, { signal: listening.signal });
}

/** A panel takes the place of the one that it is dropped on. */
export function MoveHandle({ name, index, onMove }: { name: string; index: number; onMove: (to: number) => void }) {
  const start = (event: PointerEvent) => {
    let target: HTMLElement | null | undefined;
    const hover = ({ clientX, clientY }: PointerEvent) => {
      target?.removeAttribute("data-drop");
      target = document.elementFromPoint(clientX, clientY)?.closest<HTMLElement>("[data-index]");
      target?.setAttribute("data-drop", "");
    };
    drag(event, hover, (isDropped) => {
      target?.removeAttribute("data-drop");
      if (isDropped && target) onMove(Number(target.dataset.index));
    });
  };
  return (
    <button
      type="button"
      class="quiet move"
      title="Drag, or press an arrow key"
      aria-label={`Move ${name}`}
      onPointerDown={start}
      onKeyDown={onArrow((x, y) => onMove(index + x + y))}
    >
      <Icon name="grip" />
    </button>
  );
}

export function ResizeHandle({ name, panel, onResize }: { name: string; panel: Panel; onResize: (size: Pick<Panel, "width" | "height">) => void }) {
  const [width, height] = [widthOf(panel), heightOf(panel)];
  const latest = useRef({ width, height, onResize });
  latest.current = { width, height, onResize };
  const resize = (x: number, y: number) => {
    const size = { width: clamp(width + Math.round(x), 1, columns), height: clamp(height + Math.round(y), minHeight, maxHeight) };
    if (size.width !== latest.current.width || size.height !== latest.current.height) latest.current.onResize(size);
  };
  const start = (from: PointerEvent) => {
    const columnPx = ((from.currentTarget as Element).closest(".panels")?.clientWidth ?? innerWidth) / columns;
    drag(from, (to) => resize((to.pageX - from.pageX) / columnPx, (to.pageY - from.pageY) / rowPx));
  };
  return (
    <button
      type="button"
      class="bare resize"
      title="Drag, or press an arrow key"
      aria-label={`Resize ${name}`}
      onPointerDown={start}
      onKeyDown={onArrow(resize)}
    >
      <Icon name="corner" />
    </button>
  );
}

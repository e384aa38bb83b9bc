import { signal } from "@preact/signals";
import { type Interval, transformed } from "../series/grid";
import { clamp } from "../text/numbers";
import { cursor } from "./cursor";

export interface GestureTarget {
  interval: Interval;
  onZoom: (interval: Interval) => void;
}

const minDragPx = 5;
const wheelDebounceMs = 250;

/** Converts mouse and touch input to a cursor and intervals. Positions are fractions of the plot's width. */
export class Gestures {
  /** The interval previewed with the loaded data during a gesture. */
  readonly preview = signal<Interval | undefined>(undefined);
  readonly selection = signal<{ from: number; to: number } | undefined>(undefined);
  private readonly pointers = new Map<number, { from: number; at: number }>();
  private wheelTimer = 0;

  constructor(public target: GestureTarget) {}

  readonly handlers = {
    onPointerDown: (event: PointerEvent) => this.handleDown(event),
    onPointerMove: (event: PointerEvent) => this.handleMove(event),
    onPointerUp: (event: PointerEvent) => this.handleUp(event),
    onPointerCancel: () => this.cancel(),
    onPointerLeave: (event: PointerEvent) => {
      if (event.pointerType !== "touch" && !cursor.value?.isPinned) cursor.value = undefined;
    },
    onWheel: (event: WheelEvent) => this.handleWheel(event),
  };

  cancel() {
    clearTimeout(this.wheelTimer);
    this.pointers.clear();
    this.preview.value = this.selection.value = cursor.value = undefined;
  }

  private handleDown(event: PointerEvent) {
    if (event.button !== 0) return;
    const { x } = positionOf(event);
    (event.currentTarget as Element).setPointerCapture(event.pointerId);
    for (const pointer of this.pointers.values()) pointer.from = pointer.at;
    this.pointers.set(event.pointerId, { from: x, at: x });
    if (event.pointerType === "touch") this.setCursor(event, false);
  }

  private handleMove(event: PointerEvent) {
    const { x, widthPx } = positionOf(event);
    const pointer = this.pointers.get(event.pointerId);
    if (pointer) pointer.at = x;
    if (this.pointers.size === 2) return this.pinch();
    if (pointer && event.shiftKey) return this.show(transformed(this.target.interval, 1, 0, pointer.from - x));
    if (pointer && event.pointerType !== "touch") {
      const isDrag = Math.abs(x - pointer.from) * widthPx >= minDragPx;
      this.selection.value = isDrag ? { from: clamp(x, 0, pointer.from), to: clamp(x, pointer.from, 1) } : undefined;
    }
    if (!cursor.value?.isPinned) this.setCursor(event, false);
  }

  private handleUp(event: PointerEvent) {
    if (!this.pointers.delete(event.pointerId)) return;
    const selection = this.selection.value;
    if (this.preview.value) this.commit(this.preview.value);
    else if (selection) this.commit({ start: this.timeOf(selection.from), end: this.timeOf(selection.to) });
    else if (event.pointerType !== "touch") this.setCursor(event, !cursor.value?.isPinned);
  }

  private pinch() {
    const [a, b] = this.pointers.values();
    const [before, now] = [(a.from + b.from) / 2, (a.at + b.at) / 2];
    const apart = (distance: number) => Math.max(0.05, Math.abs(distance));
    this.show(transformed(this.target.interval, apart(a.from - b.from) / apart(a.at - b.at), before, before - now));
  }

  private handleWheel(event: WheelEvent) {
    if (!event.ctrlKey && !event.metaKey) return;
    event.preventDefault();
    const interval = transformed(this.preview.value ?? this.target.interval, Math.exp(clamp(event.deltaY, -30, 30) / 100), positionOf(event).x);
    this.show(interval);
    clearTimeout(this.wheelTimer);
    this.wheelTimer = setTimeout(() => this.commit(interval), wheelDebounceMs);
  }

  private show(interval: Interval) {
    this.preview.value = interval;
    this.selection.value = cursor.value = undefined;
  }

  private commit(interval: Interval) {
    this.target.onZoom(interval);
    this.cancel();
  }

  private setCursor(event: PointerEvent, isPinned: boolean) {
    const { x, height } = positionOf(event);
    cursor.value = { time: this.timeOf(clamp(x, 0, 1)), height, isPinned };
  }

  private timeOf(x: number) {
    const { start, end } = this.target.interval;
    return start + x * (end - start);
  }
}

function positionOf({ currentTarget, clientX, clientY }: MouseEvent) {
  const { left, bottom, width, height } = (currentTarget as Element).getBoundingClientRect();
  return { x: (clientX - left) / width, height: clamp((bottom - clientY) / height, 0, 1), widthPx: width };
}

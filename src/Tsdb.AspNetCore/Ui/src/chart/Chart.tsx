import { signal } from "@preact/signals";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { type Interval, transformed } from "../series/grid";
import { isDark } from "../state/preferences";
import { utc } from "../state/url";
import { cursor, describe, highlightedLineId } from "./cursor";
import { Gestures } from "./Gestures";
import { moveCursor } from "./keys";
import { type Box, Plot } from "./Plot";
import type { Scene } from "./scene";
import { Tooltip } from "./Tooltip";

interface Props {
  scene: Scene;
  interval: Interval;
  /** Dates are in UTC also beside other times. */
  areDates?: boolean;
  onZoom: (interval: Interval) => void;
  onBack: () => void;
}

/** The chart that the pointer or the keyboard was last in. */
const activeChart = signal<object | undefined>(undefined);

export function Chart({ scene, interval, areDates, onZoom, onBack }: Props) {
  const host = useRef<HTMLDivElement>(null);
  const overlay = useRef<HTMLCanvasElement>(null);
  const plot = useRef<Plot>(null);
  const [box, setBox] = useState<Box>();
  const [announcement, announce] = useAnnouncer();
  const target = { interval, onZoom };
  const [gestures] = useState(() => new Gestures(target));
  gestures.target = target;
  const activate = (event: Event) => {
    if (event.type !== "pointermove" || !cursor.value?.isPinned) activeChart.value = gestures;
  };

  const plotState = { scene, interval: gestures.preview.value ?? interval, utc: areDates || utc.value };
  const selection = gestures.selection.value;
  const highlightedTrace = scene.traces.find((trace) => trace.line.id === highlightedLineId.value);

  useLayoutEffect(() => {
    if (plot.current) plot.current.show(plotState);
    else if (host.current) plot.current = new Plot(host.current, plotState, setBox);
  }, [scene, plotState.interval.start, plotState.interval.end, plotState.utc, isDark.value]);
  useLayoutEffect(() => {
    if (overlay.current && highlightedTrace) plot.current?.highlight(overlay.current, highlightedTrace);
  }, [highlightedTrace, box]);
  useLayoutEffect(
    () => () => {
      gestures.cancel();
      plot.current?.dispose();
    },
    [],
  );

  function handleKeyDown(event: KeyboardEvent) {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const moved = moveCursor(scene, cursor.value, event);
    const anchor = cursor.value && (cursor.value.time - interval.start) / (interval.end - interval.start);
    if (moved) {
      cursor.value = moved;
      announce(describe(scene, moved, plotState.utc));
    } else if (event.key === "+" || event.key === "=") onZoom(transformed(interval, 0.5, anchor));
    else if (event.key === "-") onZoom(transformed(interval, 2, anchor));
    else if (event.key === "Backspace") onBack();
    else if (event.key === "Escape" && cursor.value?.isPinned) gestures.cancel();
    else return;
    event.preventDefault();
  }

  return (
    <div class="chart" onPointerDownCapture={activate} onPointerMoveCapture={activate} onKeyDownCapture={activate}>
      <div class="canvas" ref={host} />
      {box && (
        <div
          class="plot"
          role="application"
          // biome-ignore lint/a11y/noNoninteractiveTabindex: the chart is navigated with the arrow keys
          tabIndex={0}
          aria-label={`${scene.heatmap ? "Heatmap" : `Graph of ${scene.traces.length} series`}. Use the arrow keys to read values, and plus and minus to zoom.`}
          style={{ left: `${box.left}px`, top: `${box.top}px`, width: `${box.width}px`, height: `${box.height}px` }}
          onKeyDown={handleKeyDown}
          onDblClick={onBack}
          onBlur={() => cursor.value?.isPinned || gestures.cancel()}
          {...gestures.handlers}
        >
          {highlightedTrace && <canvas class="highlight" ref={overlay} />}
          {selection && <div class="selection" style={{ left: `${selection.from * 100}%`, right: `${100 - selection.to * 100}%` }} />}
        </div>
      )}
      {box && <Tooltip plotState={plotState} box={box} isActive={activeChart.value === gestures} />}
      <div class="sr-only" aria-live="polite">
        {announcement}
      </div>
    </div>
  );
}

/** Throttles screen reader announcements to one per 500 ms, so that key repeat does not keep interrupting them. */
function useAnnouncer(): [string, (text: string) => void] {
  const [announcement, setAnnouncement] = useState("");
  const { current: throttle } = useRef({ timer: 0, notBefore: 0 });
  const announce = (text: string) => {
    clearTimeout(throttle.timer);
    throttle.timer = setTimeout(() => {
      throttle.notBefore = performance.now() + 500;
      setAnnouncement(text);
    }, throttle.notBefore - performance.now());
  };
  return [announcement, announce];
}

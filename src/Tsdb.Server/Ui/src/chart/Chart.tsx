import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { type Interval, transformed } from "../series/grid";
import { utc } from "../state/address";
import { isDark } from "../state/preferences";
import { cursor, describe, lifted } from "./cursor";
import { Gestures } from "./Gestures";
import { walk } from "./keys";
import { type Box, Plot } from "./Plot";
import type { Scene } from "./scene";
import { Tooltip } from "./Tooltip";

interface Props {
  scene: Scene;
  interval: Interval;
  onZoom: (interval: Interval) => void;
  onBack: () => void;
}

export function Chart({ scene, interval, onZoom, onBack }: Props) {
  const host = useRef<HTMLDivElement>(null);
  const overlay = useRef<HTMLCanvasElement>(null);
  const plot = useRef<Plot>(null);
  const [box, setBox] = useState<Box>();
  const [spoken, speak] = useSpeech();
  const target = { grid: scene.grid, interval, onZoom };
  const [gestures] = useState(() => new Gestures(target));
  gestures.target = target;

  const picture = { scene, interval: gestures.preview.value ?? interval, utc: utc.value };
  const selection = gestures.selection.value;
  const liftedTrace = scene.traces.find((trace) => trace.line.id === lifted.value);

  useLayoutEffect(() => {
    if (plot.current) plot.current.show(picture);
    else if (host.current) plot.current = new Plot(host.current, picture, setBox);
  }, [scene, picture.interval.start, picture.interval.end, picture.utc, isDark.value]);
  useLayoutEffect(() => {
    if (overlay.current && liftedTrace) plot.current?.lift(overlay.current, liftedTrace);
  }, [liftedTrace, box]);
  useLayoutEffect(
    () => () => {
      gestures.cancel();
      plot.current?.dispose();
    },
    [],
  );

  function press(event: KeyboardEvent) {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const moved = walk(scene, cursor.value, event);
    const anchor = cursor.value && (cursor.value.time - interval.start) / (interval.end - interval.start);
    if (moved) {
      cursor.value = moved;
      speak(describe(scene, moved, utc.value));
    } else if (event.key === "+" || event.key === "=") onZoom(transformed(interval, 0.5, anchor));
    else if (event.key === "-") onZoom(transformed(interval, 2, anchor));
    else if (event.key === "Backspace") onBack();
    else if (event.key === "Escape" && cursor.value?.isPinned) gestures.cancel();
    else return;
    event.preventDefault();
  }

  return (
    <div class="chart">
      <div class="canvas" ref={host} />
      {box && (
        <div
          class="plot"
          role="application"
          // biome-ignore lint/a11y/noNoninteractiveTabindex: the chart is navigated with the arrow keys
          tabIndex={0}
          aria-label={`${scene.heatmap ? "Heatmap" : `Graph of ${scene.traces.length} series`}. Use the arrow keys to read values, and plus and minus to zoom.`}
          style={{ left: `${box.left}px`, top: `${box.top}px`, width: `${box.width}px`, height: `${box.height}px` }}
          onKeyDown={press}
          onDblClick={onBack}
          onBlur={() => cursor.value?.isPinned || gestures.cancel()}
          {...gestures.handlers}
        >
          {liftedTrace && <canvas class="lifted" ref={overlay} />}
          {selection && <div class="selection" style={{ left: `${selection.from * 100}%`, right: `${100 - selection.to * 100}%` }} />}
        </div>
      )}
      {box && <Tooltip picture={picture} box={box} />}
      <div class="unseen" aria-live="polite">
        {spoken}
      </div>
    </div>
  );
}

/** Throttles screen reader announcements to one per 500 ms, so that key repeat does not keep interrupting them. */
function useSpeech(): [string, (text: string) => void] {
  const [spoken, setSpoken] = useState("");
  const { current: turn } = useRef({ timer: 0, notBefore: 0 });
  const speak = (text: string) => {
    clearTimeout(turn.timer);
    turn.timer = setTimeout(() => {
      turn.notBefore = performance.now() + 500;
      setSpoken(text);
    }, turn.notBefore - performance.now());
  };
  return [spoken, speak];
}

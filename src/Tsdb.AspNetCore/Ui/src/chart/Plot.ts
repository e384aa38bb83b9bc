import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import type { Interval } from "../series/grid";
import { gray } from "../series/styles";
import { second } from "../text/duration";
import { BackgroundLines } from "./BackgroundLines";
import { paintExemplars } from "./paintExemplars";
import { paintHeatmap } from "./paintHeatmap";
import { paintLine, paintLines, paintMarks } from "./paintLine";
import { Surface } from "./Surface";
import type { Scene, Trace } from "./scene";
import { timeLabels } from "./timeAxis";
import { type Tick, ticksThatFit } from "./valueAxis";

export interface PlotState {
  scene: Scene;
  interval: Interval;
  utc: boolean;
}

/** The area within the axes, in CSS pixels. */
export interface Box {
  left: number;
  top: number;
  width: number;
  height: number;
}

const font = "12px system-ui, sans-serif";
const paddingTop = 12;
const timeAxisHeight = 40;
const axisWidth = (ticks: Tick[]) => 20 + 7 * Math.max(3, ...ticks.map((tick) => tick.text.length));
const color = (variable: string) => () => getComputedStyle(document.documentElement).getPropertyValue(variable);

/** The chart's canvas. uPlot does the layout, computes the time ticks and draws the axes; a draw hook paints the data. */
export class Plot {
  private readonly plot: uPlot;
  private readonly resizeObserver: ResizeObserver;
  private background: BackgroundLines | undefined;

  constructor(
    host: HTMLElement,
    private state: PlotState,
    private readonly onDrawn: (box: Box) => void,
  ) {
    const size = () => ({ width: host.clientWidth, height: host.clientHeight });
    this.plot = new uPlot({ ...size(), ...this.options() }, this.corners(), host);
    this.resizeObserver = new ResizeObserver(() => {
      if (host.clientWidth !== this.plot.width || host.clientHeight !== this.plot.height) this.plot.setSize(size());
    });
    this.resizeObserver.observe(host);
  }

  show(state: PlotState) {
    if (state.scene !== this.state.scene) this.background = undefined;
    this.state = state;
    this.plot.setData(this.corners());
    this.plot.redraw(false, true);
  }

  /** Paints one line on an overlay canvas, so that the others need no repaint. */
  highlight(canvas: HTMLCanvasElement, trace: Trace) {
    const { width, height } = this.plot.bbox;
    const context = Object.assign(canvas, { width, height }).getContext("2d");
    if (context) paintLine(this.surface(context), trace, 2.5, trace.style === gray ? "--ink" : undefined);
  }

  dispose() {
    this.resizeObserver.disconnect();
    this.plot.destroy();
  }

  private corners(): uPlot.AlignedData {
    const { start, end } = this.state.interval;
    return [
      [start, end],
      [0, 1],
    ];
  }

  private surface(context: CanvasRenderingContext2D) {
    return new Surface(context, this.plot.bbox.width, this.plot.bbox.height, this.state.interval);
  }

  private options(): Omit<uPlot.Options, "width" | "height"> {
    const axis = { font, stroke: color("--muted"), grid: { stroke: color("--grid"), width: 1 }, ticks: { show: false }, gap: 8 };
    const hasLongLabels = () => this.state.interval.end - this.state.interval.start < 20 * second;
    const ticks = () => this.state.scene.axis.ticks;
    const shownTicks = (plot: uPlot) => ticksThatFit(ticks(), plot.height - paddingTop - timeAxisHeight);
    const rightAxesWidth = () => this.state.scene.rightAxes.reduce((sum, { ticks }) => sum + axisWidth(ticks), 0);
    return {
      ms: 1,
      tzDate: (time) => (this.state.utc ? uPlot.tzDate(new Date(time), "Etc/UTC") : new Date(time)),
      padding: [paddingTop, () => Math.max(hasLongLabels() ? 44 : 28, rightAxesWidth()), 0, 0],
      cursor: { show: false },
      legend: { show: false },
      scales: { y: { range: [0, 1] } },
      series: [{}, { paths: () => null, points: { show: false } }],
      axes: [
        {
          ...axis,
          size: timeAxisHeight,
          lineGap: 1.3,
          space: () => (hasLongLabels() ? 100 : 72),
          values: (_plot, times, _axis, _space, distance) => timeLabels(times, distance, this.state.utc),
        },
        {
          ...axis,
          size: () => axisWidth(ticks()),
          splits: (plot) => shownTicks(plot).map((tick) => tick.height),
          values: (plot) => shownTicks(plot).map((tick) => tick.text),
        },
      ],
      hooks: { draw: [() => this.paint()] },
    };
  }

  /** A preview is shown only until its response arrives, so with many lines it reuses the previous background image and draws hairlines. */
  private paintTraces(surface: Surface) {
    const { scene, interval } = this.state;
    const isBackground = ({ style, hasBars }: Trace) => style === gray && !hasBars;
    const grayTraces = scene.traces.filter(isBackground);
    const coloredTraces = scene.traces.filter((trace) => !isBackground(trace));
    const isPreview = this.background !== undefined && (interval.start !== scene.grid.start || interval.end !== scene.grid.end);
    if (grayTraces.length && !isPreview) this.background = new BackgroundLines(surface, grayTraces);
    this.background?.paint(surface);
    paintMarks(surface, scene.traces);
    paintLines(surface, coloredTraces, isPreview);
  }

  /** Painted into the padding, because the number of uPlot's axes is fixed when it is created. */
  private paintRightAxes(surface: Surface) {
    const { context, ratio, width, height } = surface;
    Object.assign(context, { font: font.replace("12", String(12 * ratio)), textAlign: "left", textBaseline: "middle", fillStyle: surface.color("--muted") });
    let x = width;
    for (const { ticks } of this.state.scene.rightAxes) {
      for (const tick of ticksThatFit(ticks, height / ratio)) {
        const y = Math.round((1 - tick.height) * height);
        context.fillRect(Math.round(x), y, 4 * ratio, ratio);
        context.fillText(tick.text, x + 8 * ratio, y);
      }
      x += axisWidth(ticks) * ratio;
    }
  }

  private paint() {
    const {
      ctx: context,
      bbox: { left, top, width, height },
    } = this.plot;
    if (width < 1 || height < 1) return;
    const { heatmap, exemplars } = this.state.scene;
    const { start, end } = this.state.interval;
    const surface = this.surface(context);
    const { ratio } = surface;
    const overhang = heatmap ? 0 : 3 * ratio; // keeps a dot at the edge from being clipped
    context.save();
    context.translate(Math.round(left), Math.round(top));
    this.paintRightAxes(surface);
    context.save();
    context.beginPath();
    context.rect(-overhang, -overhang, width + 2 * overhang, height + 2 * overhang);
    context.clip();

    if (heatmap) paintHeatmap(surface, heatmap);
    else this.paintTraces(surface);
    context.restore();
    if (exemplars)
      paintExemplars(
        surface,
        exemplars.filter(({ time }) => time >= start && time <= end),
      );
    context.restore();
    this.onDrawn({ left: left / ratio, top: top / ratio, width: width / ratio, height: height / ratio });
  }
}

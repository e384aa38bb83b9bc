import { useLayoutEffect, useRef } from "preact/hooks";
import { navigate, utc, view } from "../../../state/url";
import { day, hour, humanizeDuration, minute, second, year } from "../../../text/duration";
import { formatPeriod, parsePeriod, wallClock, zoneName } from "../../../text/time";
import { Button } from "../../../widgets/Button";
import { Form } from "../../../widgets/Form";
import { Icon } from "../../../widgets/Icon";
import { Menu } from "../../../widgets/Menu";
import { submit } from "../model/drafts";
import { isLivePaused, refreshInterval } from "../model/runner";
import { moveByHalf, zoomOut } from "../model/zoom";

const presets = [5 * minute, 15 * minute, 30 * minute, hour, 3 * hour, 12 * hour, day, 2 * day, 7 * day, 30 * day, 90 * day, year];

export function TimeControls() {
  const field = useRef<HTMLInputElement>(null);
  const { end } = view.value;
  const text = formatPeriod(view.value, utc.value);
  const reset = () => {
    if (field.current) field.current.value = formatPeriod(view.value, utc.value);
    field.current?.setCustomValidity("");
  };
  useLayoutEffect(reset, [text]);

  const apply = (input: HTMLInputElement) => {
    const period = input.value === text ? {} : parsePeriod(input.value, utc.value);
    input.setCustomValidity(period ? "" : "Enter a time range, such as 1h, last 2 days, yesterday, 2026-11, or 2026-11-24 10:30 to 10:55.");
    if (!input.reportValidity()) return;
    submit(period);
    reset();
  };
  return (
    <div class="period">
      <Button class="quiet" icon="left" title="Move time range backward" onClick={() => moveByHalf(-1)} />
      <input
        ref={field}
        type="text"
        aria-label="Time range"
        spellcheck={false}
        style={{ "--letters": text.length }}
        onInput={(event) => event.currentTarget.setCustomValidity("")}
        onBlur={({ currentTarget }) => (currentTarget.value !== text && parsePeriod(currentTarget.value, utc.value) ? apply(currentTarget) : reset())}
        onKeyDown={(event) => event.key === "Enter" && apply(event.currentTarget)}
      />
      {end !== undefined && <span class="muted hide-on-phone">{zoneName(end, utc.value)}</span>}
      <Menu class="quiet" icon="down" title="Select time range">
        {(close) => <Choices onDone={close} />}
      </Menu>
      <Button class="quiet" icon="right" title="Move time range forward" disabled={end === undefined} onClick={() => moveByHalf(1)} />
      <Button class="quiet hide-on-phone" icon="zoomOut" title="Zoom out" onClick={zoomOut} />
    </div>
  );
}

function Choices({ onDone }: { onDone: () => void }) {
  const { range, end = Date.now() } = view.peek();
  const apply = ({ From, To }: Record<string, string>) => {
    const period = parsePeriod(`${From} to ${To}`, utc.value);
    if (!period) throw new Error("The end must be after the start.");
    submit(period);
    onDone();
  };
  return (
    <>
      <div class="presets">
        {presets.map((range) => (
          <Button key={range} class="item" onClick={() => submit({ range, end: undefined })}>
            Last {humanizeDuration(range)}
          </Button>
        ))}
      </div>
      <Form action="Apply time range" onSubmit={({ From, To }) => apply({ From, To: `${To} 24:00` })}>
        <div class="row">
          {Object.entries({ From: end - range, To: end - 1 }).map(([name, time]) => (
            <label key={name} class="field grow">
              {name}
              <input type="date" name={name} required defaultValue={wallClock(time, utc.value).slice(0, 10)} />
            </label>
          ))}
        </div>
      </Form>
    </>
  );
}

/** @param interval The time between refreshes, if it does not depend on the step of the query page. */
export function LiveMenu({ interval }: { interval?: number }) {
  const { live, end } = view.value;
  const isOn = live && end === undefined;
  const isPaused = isOn && isLivePaused();
  return (
    <Menu
      class="quiet"
      title={view.value.page === "query" ? "Auto refresh, at most once per step" : "Auto refresh"}
      label={
        <>
          <span class={isOn && !isPaused ? "indicator on" : "indicator"} />
          {isPaused ? "Live paused" : isOn ? `Live ${humanizeDuration(interval ?? refreshInterval())}` : "Live"}
          <Icon name="down" />
        </>
      }
    >
      {() =>
        [undefined, 5 * second, 30 * second, 5 * minute].map((every) => (
          <Button key={every} class="item" aria-pressed={every === live} onClick={() => navigate({ live: every, end: every ? undefined : end })}>
            {every ? `Every ${humanizeDuration(every)}` : "Off"}
          </Button>
        ))
      }
    </Menu>
  );
}

import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { formatCount } from "../text/numbers";
import { Button } from "./Button";

interface Props<T> {
  /** The plural name of the items. */
  name: string;
  items: T[];
  size: number;
  children: (page: T[]) => ComponentChildren;
}

/** Renders a long list one page at a time, and nothing for an empty one. */
export function Paged<T>({ name, items, size, children }: Props<T>) {
  const [selected, select] = useState(0);
  if (!items.length) return null;
  const last = Math.ceil(items.length / size) - 1;
  const page = Math.min(selected, last);
  const shown = items.slice(page * size, (page + 1) * size);
  return (
    <>
      {last > 0 && (
        <div class="row tight pager">
          <span class="muted">
            {formatCount(page * size + 1)}–{formatCount(page * size + shown.length)} of {formatCount(items.length)} {name}
          </span>
          <Button class="quiet" icon="left" title={`Previous ${name}`} disabled={page === 0} onClick={() => select(page - 1)} />
          <Button class="quiet" icon="right" title={`Next ${name}`} disabled={page === last} onClick={() => select(page + 1)} />
        </div>
      )}
      {children(shown)}
    </>
  );
}

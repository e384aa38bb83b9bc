import type { ComponentChildren } from "preact";
import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { clamp } from "../text/numbers";
import { Button, type ButtonProps } from "./Button";

type Props = Omit<ButtonProps, "children"> & { label?: ComponentChildren; children: (close: () => void) => ComponentChildren };

const margin = 4;

/** A button that opens a popover. Esc, a click outside it, or a click on a link or `item` inside it closes the popover. */
export function Menu({ label, children, ...button }: Props) {
  const id = useId();
  const panel = useRef<HTMLDivElement>(null);
  const [isOpen, setOpen] = useState(false);
  const close = () => panel.current?.hidePopover();

  useLayoutEffect(() => {
    const element = panel.current;
    if (!isOpen || !element?.previousElementSibling) return;
    const { left, top, bottom } = element.previousElementSibling.getBoundingClientRect();
    const fitsBelow = bottom + element.offsetHeight + margin < innerHeight;
    element.style.left = `${clamp(left, margin, document.documentElement.clientWidth - element.offsetWidth - margin)}px`;
    element.style.top = `${fitsBelow ? bottom + margin : Math.max(margin, top - element.offsetHeight - margin)}px`;
    element.querySelector<HTMLElement>("[data-first]")?.focus();
    element.onclick = (event) => {
      if ((event.target as Element).closest("a, .item")) element.hidePopover();
    };
  }, [isOpen]);

  return (
    <>
      <Button {...button} popovertarget={id}>
        {label}
      </Button>
      <div id={id} ref={panel} class="menu" popover="auto" onToggle={(event) => setOpen(event.newState === "open")}>
        {isOpen && children(close)}
      </div>
    </>
  );
}

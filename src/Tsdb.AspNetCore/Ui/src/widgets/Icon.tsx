const paths = {
  left: "M10 3 5 8l5 5",
  right: "m6 3 5 5-5 5",
  down: "m4 6 4 4 4-4",
  plus: "M8 3v10M3 8h10",
  close: "m4 4 8 8m0-8-8 8",
  check: "m3 8.5 3.5 3.5L13 4.5",
  menu: "M2 4h12M2 8h12M2 12h12",
  side: "M2 3h12v10H2zM6 3v10",
  bell: "M2.5 11.5 4 9.5V6a4 4 0 0 1 8 0v3.5l1.5 2zM6.5 14h3",
  trash: "M2.5 4h11M6 4V2h4v2M4 4l.5 10h7L12 4",
  clock: "M8 2a6 6 0 1 0 .01 0M8 5v3l2 2",
  zoomOut: "M7 2.5a4.5 4.5 0 1 0 .01 0M10.5 10.5 14 14M5 7h4",
  moon: "M13.5 9.5a6 6 0 1 1-7-7 5 5 0 0 0 7 7",
  sun: "M8 5.5a2.5 2.5 0 1 0 .01 0M8 1v1.5M8 13.5V15M1 8h1.5M13.5 8H15M3 3l1 1m8 8 1 1M3 13l1-1m8-8 1-1",
  copy: "M6 6h8v8H6zM10 3.5V2H2v8h1.5",
  format: "M2 3h12M6 6.3h8M6 9.7h8M2 13h7",
  download: "M8 2v8M5 7l3 3 3-3M3 13.5h10",
  swap: "M3 5.5h10L10.5 3M13 10.5H3L5.5 13",
  keys: "M1.5 4h13v8.5h-13zM5 10h6M4.5 7h.01M7 7h.01M9.3 7h.01M11.5 7h.01",
  star: "m8 2 1.8 4 4.2.4-3.2 2.9 1 4.2L8 11.3l-3.8 2.2 1-4.2L2 6.4 6.2 6z",
  panels: "M2 2h5v5H2zM9 2h5v5H9zM2 9h5v5H2zM11.5 9v5M9 11.5h5",
  refresh: "M13.2 10a5.5 5.5 0 1 1-.6-5L14 6.5M14 3v3.5h-3.5",
  edit: "m11 2.5 2.5 2.5-8 8-3.2.7L3 10.5z",
  more: "M3 7.5a.5.5 0 1 0 .01 0M8 7.5a.5.5 0 1 0 .01 0M13 7.5a.5.5 0 1 0 .01 0",
  open: "M9 2.5h4.5V7M13.5 2.5 7.5 8.5M6 3.5H2.5v10h10V10",
  info: "M8 2a6 6 0 1 0 .01 0M8 7.5V11M8 5.2h.01",
  warning: "M8 2.5 14.5 13.5h-13zM8 7v3M8 11.8h.01",
  grip: "M6 4h.01M10 4h.01M6 8h.01M10 8h.01M6 12h.01M10 12h.01",
  corner: "m13 6-7 7m7-3-3 3",
  sliders: "M2 5h12M2 11h12M6 3v4M10 9v4",
};

export type IconName = keyof typeof paths;

export const Icon = ({ name }: { name: IconName }) => (
  <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
    <path d={paths[name]} />
  </svg>
);

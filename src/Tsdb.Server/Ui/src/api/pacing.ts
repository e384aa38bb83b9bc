const longestSlice = 25;

/** Completes when what has changed is on the screen; in a hidden tab, which paints nothing, at once. */
export const nextPaint = () => new Promise<void>((resume) => (document.hidden ? resume() : requestAnimationFrame(() => setTimeout(resume))));

/** Gives a function for long work to await often: when the work has had its turn, it lets the browser paint and take input. */
export function slicer(): () => Promise<void> {
  let sliceStart = performance.now();
  return async () => {
    if (performance.now() - sliceStart < longestSlice || document.hidden) return; // timers of a hidden tab take a second
    await new Promise((resume) => setTimeout(resume));
    sliceStart = performance.now();
  };
}

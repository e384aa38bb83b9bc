const longestSlice = 25;

/** Gives a function for long work to await often: when the work has had its turn, it lets the browser paint and take input. */
export function slicer(): () => Promise<void> {
  let sliceStart = performance.now();
  return async () => {
    if (performance.now() - sliceStart < longestSlice || document.hidden) return; // timers of a hidden tab take a second
    await new Promise((resume) => setTimeout(resume));
    sliceStart = performance.now();
  };
}

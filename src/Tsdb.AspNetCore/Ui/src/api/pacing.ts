const maxSliceMs = 25;

/** Resolves after the next paint; immediately in a hidden tab, which does not paint. */
export const nextPaint = () => new Promise<void>((resume) => (document.hidden ? resume() : requestAnimationFrame(() => setTimeout(resume))));

/** Returns a function that long-running work awaits frequently. After each time slice it yields to painting and input. */
export function createTimeSlicer(): () => Promise<void> {
  let sliceStart = performance.now();
  return async () => {
    if (performance.now() - sliceStart < maxSliceMs || document.hidden) return; // hidden tabs throttle timers to 1 s
    await new Promise((resume) => setTimeout(resume));
    sliceStart = performance.now();
  };
}

namespace Tsdb.Storage.Threads;

/// <summary>A delay that doubles with each consecutive failure, up to a maximum. Without one, it is constant.</summary>
internal readonly record struct Backoff(TimeSpan First, TimeSpan? Max = null)
{
    /// <summary>Returns the delay after a number of consecutive failures; zero for none.</summary>
    public TimeSpan After(int failures) => new(failures == 0 ? 0 : (long)Math.Min(Math.ScaleB(First.Ticks, failures - 1), (Max ?? First).Ticks));
}

namespace Tsdb.Ingest.Otlp;

/// <summary>The latest samples of a series whose deltas are added up. Not thread-safe.</summary>
/// <typeparam name="T">What its samples are.</typeparam>
/// <param name="samples">The samples, ascending, from the last one before the first delta on.</param>
/// <param name="add">Adds a delta to a total.</param>
internal sealed class RunningTotals<T>(List<(long TimeMs, T Total)> samples, Func<T, T, T> add)
{
    /// <summary>True when the series has no sample yet.</summary>
    public bool IsEmpty => samples.Count == 0;

    /// <summary>Adds a delta up.</summary>
    /// <param name="timeMs">Its end.</param>
    /// <param name="delta">What was counted.</param>
    /// <returns>
    /// The samples to write: the one at its end, and those after it where it comes late. For a delta that was counted already it is the sample there is, as
    /// whoever sends again may not know that it is on disk.
    /// </returns>
    public IReadOnlyList<(long TimeMs, T Total)> Add(long timeMs, T delta)
    {
        int before = samples.FindLastIndex(sample => sample.TimeMs <= timeMs);
        if (before >= 0 && samples[before].TimeMs == timeMs)
        {
            return [samples[before]];
        }

        samples.Insert(before + 1, (timeMs, before < 0 ? delta : add(samples[before].Total, delta)));
        for (int i = before + 2; i < samples.Count; i++)
        {
            samples[i] = (samples[i].TimeMs, add(samples[i].Total, delta));
        }

        return samples[(before + 1)..];
    }
}

namespace Tsdb.Ingest.Importing.Tables;

/// <summary>Tells from the step between the rows of a series which meaning a local time has when the clocks are set back. Not thread-safe.</summary>
internal sealed class SeriesSteps
{
    private const int MaxSeries = 10_000;
    private const double Jitter = 0.25;

    private readonly Dictionary<ulong, (long TimeNs, double StepNs)> _last = [];

    public void Add(ulong tags, long timeNs)
    {
        if (_last.Count > MaxSeries)
        {
            _last.Clear();
        }

        _last[tags] = (timeNs, _last.TryGetValue(tags, out var last) ? (double)timeNs - last.TimeNs : 0);
    }

    /// <summary>Returns true if exactly one of two times is a step after the last row. A step may be negative.</summary>
    public bool TryChoose(ulong tags, long firstNs, long secondNs, out long timeNs)
    {
        (long lastNs, double stepNs) = _last.GetValueOrDefault(tags);
        timeNs = Follows(firstNs) ? firstNs : secondNs;
        if (Follows(firstNs) != Follows(secondNs))
        {
            return true;
        }

        _last.Remove(tags); // or a row of the second hour would fill a gap in the first
        return false;

        bool Follows(double candidateNs) => Math.Abs(candidateNs - lastNs - stepNs) < Jitter * Math.Abs(stepNs);
    }
}

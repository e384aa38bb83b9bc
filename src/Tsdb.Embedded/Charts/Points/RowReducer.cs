using System.Runtime.InteropServices;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Query.Errors;
using Tsdb.Sql.Time;

namespace Tsdb.Embedded.Charts.Points;

/// <summary>How many rows of a series are kept, and the steps that stand for more.</summary>
/// <param name="Range">The range in which no step is longer than <paramref name="StepNs"/>.</param>
/// <param name="StepNs">The length of a step. Steps start at its multiples.</param>
/// <param name="MaxRows">The most rows that are kept as they are.</param>
internal sealed record Thinning(TimeRange Range, long StepNs, int MaxRows)
{
    /// <summary>True if the rows may be anywhere, so that their steps follow their extent.</summary>
    public bool FollowsRows { get; init; }

    /// <summary>True if nothing is drawn, so that the times of extremes do not matter.</summary>
    public bool IsForFigures { get; init; }

    /// <summary>True to give each step its mean. Extremes occur at different times, and so cannot be stacked.</summary>
    public bool TakesMeans { get; init; }

    /// <summary>The error for more rows; null to thin them.</summary>
    public string? Refusal { get; init; }
}

/// <summary>Takes the rows of one series in any order. It keeps them if they fit, and otherwise the first, last, least and greatest of each step.</summary>
internal sealed class RowReducer(Thinning thinning, IMemoryAccount memory)
{
    private const int RowsPerCharge = 16;
    private const int BytesPerRow = 40;
    private const int BytesPerStep = 240;

    private List<(long TimeNs, double Value)>? _rows = []; // null once they are thinned
    private List<Figures> _steps = [];
    private Dictionary<long, int> _stepsByStart = [];
    private List<long>? _markersNs;
    private long _widthNs = thinning.StepNs;
    private (TimeRange Range, int Index) _current = (TimeRange.None, 0);
    private long _heldBytes;

    /// <summary>The times of the rows; null once they are thinned.</summary>
    public IEnumerable<long>? TimesNs => _rows?.Select(row => row.TimeNs);

    public void Add(long timeNs, double value)
    {
        if (_rows is null)
        {
            StepAt(timeNs).Add(timeNs, value);
            return;
        }

        Take(_rows.Count % RowsPerCharge == 0 ? RowsPerCharge * BytesPerRow : 0);
        _rows.Add((timeNs, value));
        if (_rows.Count > thinning.MaxRows)
        {
            Thin();
        }
    }

    /// <summary>Adds stored samples, which are ascending and may be staleness markers.</summary>
    public void Add(ReadOnlySpan<long> timesNs, ReadOnlySpan<double> values)
    {
        for (int i = 0; i < timesNs.Length;)
        {
            if (Model.Samples.StalenessMarker.Is(values[i]))
            {
                Take(2 * sizeof(long));
                (_markersNs ??= []).Add(timesNs[i++]);
            }
            else if (_rows is not null || double.IsNaN(values[i]))
            {
                Add(timesNs[i], values[i++]);
            }
            else
            {
                ref Figures stored = ref StepAt(timesNs[i]);
                (Figures step, long lastNs) = (stored, _current.Range.MaxTimeNs); // a copy stays in registers
                for (; i < timesNs.Length && timesNs[i] <= lastNs && !double.IsNaN(values[i]); i++)
                {
                    step.Add(timesNs[i], values[i]);
                }

                stored = step;
            }
        }
    }

    /// <summary>Adds a chunk by its statistics. Returns false if it must be decoded: for its rows, or for the time of an extreme that is drawn.</summary>
    public bool TryAdd(in ColumnRun run)
    {
        if (run.Summary is not { Statistics: var (min, max, sum) } chunk || !double.IsFinite(sum) || _rows?.Count + run.Count <= thinning.MaxRows)
        {
            return false;
        }

        Thin();
        ref Figures step = ref StepAt(run.MinTimeNs);
        bool hidesExtreme = (min < step.Min && min != chunk.First && min != chunk.Last) || (max > step.Max && max != chunk.First && max != chunk.Last);
        if (!thinning.IsForFigures && (run.MaxTimeNs > _current.Range.MaxTimeNs || (hidesExtreme && !thinning.TakesMeans)))
        {
            return false;
        }

        step.Add(new Figures
        {
            FirstNs = run.MinTimeNs,
            LastNs = run.MaxTimeNs,
            MinNs = min == chunk.First ? run.MinTimeNs : run.MaxTimeNs,
            MaxNs = max == chunk.First ? run.MinTimeNs : run.MaxTimeNs,
            Count = run.Count,
            First = chunk.First,
            Last = chunk.Last,
            Min = min,
            Max = max,
            Sum = sum,
        });
        return true;
    }

    /// <summary>Replaces the rows with steps, unless that is done.</summary>
    public void Thin()
    {
        if (_rows is not { } rows)
        {
            return;
        }

        _rows = thinning.Refusal is { } refusal ? throw new QueryExecutionException(refusal) : null;
        double extentNs = thinning.FollowsRows && rows.Count > 0 ? (double)rows.Max(row => row.TimeNs) - rows.Min(row => row.TimeNs) : double.MaxValue;
        while (_widthNs % 2 == 0 && extentNs / _widthNs < thinning.MaxRows / 8)
        {
            _widthNs /= 2;
        }

        rows.ForEach(row => Add(row.TimeNs, row.Value));
    }

    /// <summary>Returns a series with the points and the figures. The reducer cannot be used again.</summary>
    public ChartSeries Finish(ChartSeries series)
    {
        series = _rows is null ? OfSteps(series) : OfRows(series, _rows);
        memory.Give(_heldBytes);
        memory.Take(ChartBytes(series));
        if (_markersNs is null)
        {
            return series;
        }

        long[] timesNs = series.TimesNs;
        int[] endings = [.. _markersNs.Select(markerNs => ~Array.BinarySearch(timesNs, markerNs) - 1).Where(point => point >= 0).Distinct()];
        IEnumerable<int> resumptions = endings.Select(point => point + 1).Where(next => next < timesNs.Length);
        return series with { Endings = endings, Gaps = [.. series.Gaps.Union(resumptions).Order()] };
    }

    /// <summary>Estimates the memory of a finished series.</summary>
    public static long ChartBytes(ChartSeries series) =>
        512 + (24L * series.TimesNs.Length) + series.Labels.Sum(label => 64 + (2L * (label.Name.Length + label.Value.Length)));

    private static bool IsOutage(long distanceNs, long cadenceNs) => cadenceNs > 0 && distanceNs > Cadence.MaxDistanceOf(cadenceNs);

    private static ChartSeries OfRows(ChartSeries series, List<(long TimeNs, double Value)> rows)
    {
        (long[] timesNs, double[] values, Figures figures, bool isSorted) = (new long[rows.Count], new double[rows.Count], Figures.None, true);
        for (int i = 0; i < rows.Count; i++)
        {
            (timesNs[i], values[i]) = rows[i];
            figures.Add(timesNs[i], values[i]);
            isSorted &= i == 0 || timesNs[i - 1] <= timesNs[i];
        }

        if (!isSorted)
        {
            return OfRows(series, [.. rows.OrderBy(row => row.TimeNs)]);
        }

        long cadenceNs = Cadence.OfTimes(timesNs);
        int[] gaps = [.. Enumerable.Range(0, timesNs.Length).Where(i => i > 0 && IsOutage(timesNs[i] - timesNs[i - 1], cadenceNs))];
        return series with { TimesNs = timesNs, Values = values, Figures = figures, CadenceNs = cadenceNs, Gaps = gaps };
    }

    // The distances that remain known are those from the last row of a step to the first of the next.
    private ChartSeries OfSteps(ChartSeries series)
    {
        Figures[] steps = [.. _steps.Where(step => !step.IsEmpty).OrderBy(step => step.FirstNs)];
        long cadenceNs = Cadence.Of(steps.Skip(1).Select((step, i) => step.FirstNs - steps[i].LastNs));
        (List<long> timesNs, List<double> values, List<int> gaps, Figures all) = ([], [], [], Figures.None);
        foreach ((int i, Figures step) in steps.Index())
        {
            all.Add(step);
            if (i > 0 && step.FirstNs - steps[i - 1].LastNs is var distanceNs && IsOutage(distanceNs, cadenceNs) && distanceNs > _widthNs)
            {
                gaps.Add(timesNs.Count);
            }

            if (thinning.TakesMeans)
            {
                Put(BoundsAt(step.FirstNs).MinTimeNs, step.Of(Reduction.Mean));
                continue;
            }

            Put(step.FirstNs, step.First);
            if (step.Count > 0 && step.MinNs <= step.MaxNs)
            {
                Put(step.MinNs, step.Min);
                Put(step.MaxNs, step.Max);
            }
            else if (step.Count > 0)
            {
                Put(step.MaxNs, step.Max);
                Put(step.MinNs, step.Min);
            }

            Put(step.LastNs, step.Last);
        }

        return series with { TimesNs = [.. timesNs], Values = [.. values], Figures = all, CadenceNs = cadenceNs, Gaps = [.. gaps], IsThinned = true };

        void Put(long timeNs, double value)
        {
            if (timesNs.Count == 0 || timesNs[^1] != timeNs || values[^1] != value)
            {
                timesNs.Add(timeNs);
                values.Add(value);
            }
        }
    }

    private ref Figures StepAt(long timeNs)
    {
        if (!_current.Range.Contains(timeNs))
        {
            MoveTo(timeNs);
        }

        return ref CollectionsMarshal.AsSpan(_steps)[_current.Index];
    }

    // The range has at most a quarter of these steps, so widening ends.
    private void MoveTo(long timeNs)
    {
        while (_steps.Count > thinning.MaxRows / 2)
        {
            List<Figures> narrow = _steps;
            (_steps, _stepsByStart, _widthNs) = ([], [], 2 * _widthNs);
            memory.Give(narrow.Count * BytesPerStep);
            _heldBytes -= narrow.Count * BytesPerStep;
            foreach (Figures step in narrow.Where(step => !step.IsEmpty))
            {
                int index = IndexOf(BoundsAt(step.FirstNs));
                CollectionsMarshal.AsSpan(_steps)[index].Add(step);
            }
        }

        TimeRange bounds = BoundsAt(timeNs);
        _current = (bounds, IndexOf(bounds));
    }

    private int IndexOf(TimeRange bounds)
    {
        if (_stepsByStart.TryAdd(bounds.MinTimeNs, _steps.Count))
        {
            Take(BytesPerStep);
            _steps.Add(Figures.None);
        }

        return _stepsByStart[bounds.MinTimeNs];
    }

    // No step reaches across an end of the range.
    private TimeRange BoundsAt(long timeNs)
    {
        TimeRange range = thinning.Range;
        (TimeRange side, long widthNs) = timeNs < range.MinTimeNs ? (new TimeRange(long.MinValue, range.MinTimeNs - 1), _widthNs)
            : timeNs > range.MaxTimeNs ? (new TimeRange(range.MaxTimeNs + 1, long.MaxValue), _widthNs)
            : (range, Math.Min(_widthNs, thinning.StepNs));
        long elapsedNs = WallClock.Modulo(timeNs, widthNs);
        return side.Intersect(new TimeRange(Timestamps.AddSaturating(timeNs, -elapsedNs), Timestamps.AddSaturating(timeNs, widthNs - elapsedNs - 1)));
    }

    private void Take(int bytes)
    {
        if (bytes > 0)
        {
            memory.Take(bytes);
            _heldBytes += bytes;
        }
    }
}

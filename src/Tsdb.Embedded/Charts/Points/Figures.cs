using System.Runtime.CompilerServices;

namespace Tsdb.Embedded.Charts.Points;

/// <summary>The one number that a stat, a gauge or an alert takes from a series.</summary>
internal enum Reduction
{
    /// <summary>The present value, also of a series that has fallen silent.</summary>
    Current,

    /// <summary>The present value, only of series that report at their cadence.</summary>
    Reporting,

    /// <summary>Like <see cref="Last"/>, and always with the time of the series' newest stored row.</summary>
    Aged,

    /// <summary>The last value in the range, also of a series that has ended.</summary>
    Last,
    First,
    Mean,
    Min,
    Max,
    Sum,
    Difference,
    Range,
}

/// <summary>Describes some rows, which may be added in any order. NaN is no row, and an infinity is only the first or the last.</summary>
internal struct Figures
{
    public long FirstNs;
    public long LastNs;
    public long MinNs;
    public long MaxNs;
    public long Count;
    public double First;
    public double Last;
    public double Min;
    public double Max;
    public double Sum;

    public static Figures None => new()
    {
        FirstNs = long.MaxValue,
        LastNs = long.MinValue,
        First = double.NaN,
        Last = double.NaN,
        Min = double.PositiveInfinity,
        Max = double.NegativeInfinity,
    };

    public readonly bool IsEmpty => double.IsNaN(Last);

    /// <summary>Returns NaN if there is no such figure.</summary>
    public readonly double Of(Reduction reduction) => reduction switch
    {
        <= Reduction.Last => Last,
        Reduction.First => First,
        Reduction.Difference => Last - First,
        _ when Count == 0 => double.NaN,
        Reduction.Mean => Sum / Count,
        Reduction.Min => Min,
        Reduction.Max => Max,
        Reduction.Sum => Sum,
        _ => Max - Min,
    };

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Add(long timeNs, double value)
    {
        if (double.IsFinite(value))
        {
            (Count, Sum) = (Count + 1, Sum + value);
            AddExtremes(timeNs, value, timeNs, value);
        }
        else if (double.IsNaN(value))
        {
            return;
        }

        AddEnds(timeNs, value, timeNs, value);
    }

    public void Add(in Figures other)
    {
        if (!other.IsEmpty)
        {
            (Count, Sum) = (Count + other.Count, Sum + other.Sum);
            AddExtremes(other.MinNs, other.Min, other.MaxNs, other.Max);
            AddEnds(other.FirstNs, other.First, other.LastNs, other.Last);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void AddExtremes(long minNs, double min, long maxNs, double max)
    {
        if (min < Min)
        {
            (MinNs, Min) = (minNs, min);
        }

        if (max > Max)
        {
            (MaxNs, Max) = (maxNs, max);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void AddEnds(long firstNs, double first, long lastNs, double last)
    {
        if (firstNs < FirstNs)
        {
            (FirstNs, First) = (firstNs, first);
        }

        if (lastNs >= LastNs)
        {
            (LastNs, Last) = (lastNs, last);
        }
    }
}

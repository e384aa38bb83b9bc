using Tsdb.Model.Labels;
using Tsdb.Query.Histograms;

namespace Tsdb.Embedded.Charts.Points;

/// <summary>The row behind the last value of a series.</summary>
/// <param name="TimeNs">Its time.</param>
/// <param name="IsOverdue">True if the series has ended, or has missed a row since.</param>
internal readonly record struct Latest(long TimeNs, bool IsOverdue);

/// <summary>One line of a chart.</summary>
/// <param name="Labels">Its labels, or the tags of its group in their order.</param>
internal sealed record ChartSeries(IReadOnlyList<Label> Labels)
{
    /// <summary>For a statement, the table, which is empty in SQL.</summary>
    public string? Measurement { get; init; }

    /// <summary>For a statement, the column of the values.</summary>
    public string? Column { get; init; }

    /// <summary>The times of the points, ascending.</summary>
    public long[] TimesNs { get; init; } = [];

    public double[] Values { get; init; } = [];

    /// <summary>If each point is a bin, its end.</summary>
    public long[]? EndsNs { get; init; }

    /// <summary>The points that an outage separates from the one before.</summary>
    public int[] Gaps { get; init; } = [];

    /// <summary>The points that a staleness marker follows.</summary>
    public int[] Endings { get; init; } = [];

    /// <summary>The points that are native histograms. Their values are the counts of observations.</summary>
    public IReadOnlyList<(int Point, Histogram Value)> Histograms { get; init; } = [];

    /// <summary>True if the points stand for more rows.</summary>
    public bool IsThinned { get; init; }

    /// <summary>0 if it is not known.</summary>
    public long CadenceNs { get; init; }

    public Figures Figures { get; init; } = Figures.None;

    /// <summary>True if the figures describe stored samples, and not what the query has computed from them.</summary>
    public bool IsOfSamples { get; init; }

    /// <summary>True for a sum or a count of each bin, which grows with the bin.</summary>
    public bool AddsUp { get; init; }

    /// <summary>The last value, if none is a number.</summary>
    public string? Text { get; init; }

    public Latest? Latest { get; init; }
}

using Tsdb.Embedded.Charts.Points;

namespace Tsdb.Embedded.Charts.Requests;

/// <summary>What a query shows.</summary>
internal sealed record Chart(IReadOnlyList<ChartSeries> Series)
{
    /// <summary>The value of <c>$__interval</c>, if it may differ from the requested one.</summary>
    public long? StepMs { get; init; }

    /// <summary>True if there are more series than the limit.</summary>
    public bool IsTruncated { get; init; }

    /// <summary>The rows of a statement as a JSON array of tables, if they were asked for or cannot be drawn.</summary>
    public ReadOnlyMemory<byte> Tables { get; init; }

    /// <summary>True if the tables are too large, and lack their last rows.</summary>
    public bool LacksRows { get; init; }

    /// <summary>The number of rows of a statement, or of samples that PromQL has read.</summary>
    public long RowCount { get; init; }

    /// <summary>The numeric columns of a statement, even if it has no rows.</summary>
    public IReadOnlyList<string> Columns { get; init; } = [];

    /// <summary>For InfluxQL, what each column measures. Its name may only be that of a function.</summary>
    public IReadOnlyList<string> Titles { get; init; } = [];

    /// <summary>False for a statement that does not refer to the time range.</summary>
    public bool UsesRange { get; init; } = true;

    /// <summary>False for SQL without a column of times.</summary>
    public bool HasTime { get; init; } = true;

    /// <summary>True if all times are dates, which are stored as midnight UTC; null without times.</summary>
    public bool? AreDates { get; init; }

    /// <summary>True if the values grow with the automatic interval, so that they cannot be read without it.</summary>
    public bool IsPerStep { get; init; }

    /// <summary>True if values decide which rows there are, so that a series without a row may be well.</summary>
    public bool IsFiltered { get; init; }

    public IReadOnlyList<string> Warnings { get; init; } = [];

    public IReadOnlyList<string> Infos { get; init; } = [];
}

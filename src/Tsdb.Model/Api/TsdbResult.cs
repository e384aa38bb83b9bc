namespace Tsdb;

/// <summary>The result of a PromQL query. Immutable; it needs no disposal.</summary>
/// <param name="series">The series.</param>
public sealed class TsdbResult(IReadOnlyList<TsdbSeries> series)
{
    /// <summary>The series, sorted by labels unless the query specifies an order. A scalar is one series without labels.</summary>
    public IReadOnlyList<TsdbSeries> Series { get; } = series;

    /// <summary>The value of a query that is a string literal; otherwise null.</summary>
    public string? Text { get; init; }

    /// <summary>Likely problems with the query, and notices that data is missing or may be stale.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Informational annotations.</summary>
    public IReadOnlyList<string> Infos { get; init; } = [];

    /// <summary>Formats the first series and the warnings, one per line.</summary>
    public override string ToString() => Text ?? ResultText.Lines(Series, "(no series)", Warnings);
}

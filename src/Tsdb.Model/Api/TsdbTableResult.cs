namespace Tsdb;

/// <summary>The result of InfluxQL statements, or of an SQL query, which always has one table. Immutable; it needs no disposal.</summary>
/// <param name="tables">The tables.</param>
/// <param name="warnings">The warnings.</param>
public sealed class TsdbTableResult(IReadOnlyList<TsdbTable> tables, IReadOnlyList<string> warnings)
{
    /// <summary>The tables of all statements, in order. A statement has one for each measurement and group, and none if it found nothing.</summary>
    public IReadOnlyList<TsdbTable> Tables { get; } = tables;

    /// <summary>Notices that data is missing or may be stale.</summary>
    public IReadOnlyList<string> Warnings { get; } = warnings;

    /// <summary>Advice, such as a name that differs only in case from a stored one. Unlike a warning, it does not mean that data is missing.</summary>
    public IReadOnlyList<string> Hints { get; internal init; } = [];

    /// <summary>Formats the first tables, the warnings and the hints.</summary>
    public override string ToString() => string.Join(Environment.NewLine, Hints.Prepend(ResultText.Lines(Tables, "(no tables)", Warnings)));
}

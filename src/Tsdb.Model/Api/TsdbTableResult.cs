using Tsdb.Model.Schema;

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

    /// <summary>Suggestions why a statement has no rows, such as a name that differs only in case.</summary>
    public IReadOnlyList<string> Hints { get; private init; } = [];

    /// <summary>Formats the first tables, the warnings and the hints.</summary>
    public override string ToString() => string.Join(Environment.NewLine, Hints.Prepend(ResultText.Lines(Tables, "(no tables)", Warnings)));

    /// <summary>Returns a result with the messages of its statements, which are warnings or hints.</summary>
    internal static TsdbTableResult Of(IReadOnlyList<TsdbTable> tables, IReadOnlyList<string> messages) =>
        new(tables, [.. messages.Where(message => !QueryHint.Is(message))]) { Hints = [.. messages.Where(QueryHint.Is)] };
}

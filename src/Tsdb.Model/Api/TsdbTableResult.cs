namespace Tsdb;

/// <summary>The result of InfluxQL statements. Immutable; it needs no disposal.</summary>
/// <param name="tables">The tables.</param>
/// <param name="warnings">The warnings.</param>
public sealed class TsdbTableResult(IReadOnlyList<TsdbTable> tables, IReadOnlyList<string> warnings)
{
    /// <summary>The tables of all statements, in order. A statement has one for each measurement and group, and none if it found nothing.</summary>
    public IReadOnlyList<TsdbTable> Tables { get; } = tables;

    /// <summary>Notices that data is missing or may be stale.</summary>
    public IReadOnlyList<string> Warnings { get; } = warnings;

    /// <summary>Formats the first tables and the warnings.</summary>
    public override string ToString() => ResultText.Lines(Tables, "(no tables)", Warnings);
}

using Tsdb.Model.Labels;

namespace Tsdb.Rules.Evaluation;

/// <summary>A row of a rule's result in SQL.</summary>
/// <param name="Labels">Its text columns and its keys.</param>
/// <param name="Value">Its value.</param>
/// <param name="Columns">All its columns as text, for templates. Empty for a recording rule.</param>
internal sealed record SqlRow(LabelSet Labels, double Value, LabelSet Columns)
{
    /// <summary>The time by which it is grouped; 0 if there is none.</summary>
    public long Time { get; init; }

    /// <summary>True if another row has the same keys, so that only all labels tell them apart.</summary>
    public bool SharesKeys { get; init; }
}

/// <summary>The result of a rule in SQL.</summary>
/// <param name="Rows">The rows, sorted by their labels.</param>
/// <param name="Details">The labels that do not identify a row.</param>
/// <param name="OtherKeys">The labels that are no selected text columns: numeric keys, and those that the query does not select.</param>
internal sealed record SqlRows(List<SqlRow> Rows, string[] Details, string[] OtherKeys);

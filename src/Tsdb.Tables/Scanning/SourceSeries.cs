using Tsdb.Model.Labels;
using Tsdb.Model.Schema;

namespace Tsdb.Tables.Scanning;

/// <summary>The rows of one tag set in a table. Their times are distinct, so series and time identify a row.</summary>
/// <param name="table">The table.</param>
/// <param name="name">The measurement.</param>
/// <param name="labels">The tags, under the names that the table stores them.</param>
internal class SourceSeries(Table table, string name, LabelSet labels)
{
    public Table Table => table;

    public string Name => name;

    public LabelSet Labels => labels;

    /// <summary>The group of <c>GROUP BY</c>, once it has been looked up.</summary>
    public Group? Group { get; set; }

    /// <summary>The order of rows with the same time.</summary>
    public static int Compare(SourceSeries a, SourceSeries b) =>
        a == b ? 0 : a.Labels.CompareTo(b.Labels) is not 0 and int order ? order : a.CompareWithEqualTags(b);

    /// <summary>Returns a tag's value in conditions and groups; empty if it is missing.</summary>
    public string Tag(string key) => labels[table.LabelOf(key)];

    /// <summary>Returns a tag's value as a column.</summary>
    public FieldValue TagColumn(string key) => Tag(key) is var value && (value.Length > 0 || table.IsGroupTag(key)) ? FieldValue.From(value) : default;

    /// <summary>Overridden by tables in which several series have the same tags.</summary>
    protected virtual int CompareWithEqualTags(SourceSeries other) => 0;
}

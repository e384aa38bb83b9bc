using Tsdb.Model.Schema;

namespace Tsdb.Model.Duplicates;

/// <summary>What the owner of a row must know of its table, to find the row's other fields. Immutable.</summary>
internal sealed class RowTable(string measurement, TableField[] fields)
{
    public string Measurement => measurement;

    public TableField[] Fields => fields;

    /// <summary>True if a string may stand where a number is written, or the reverse. They are in different series.</summary>
    public bool HasMixedField { get; } = Array.Exists(fields, own => own is { HasText: true, HasNumbers: true });

    public static RowTable Of(string measurement, IEnumerable<FieldEntry> fields) => new(
        measurement,
        [.. fields.Select(own => new TableField(own.Name, own.OwnsMetricName, own.Types.Contains(FieldType.Text), own.Types is not [FieldType.Text]))]);
}

/// <summary>A field of a <see cref="RowTable"/>.</summary>
internal readonly record struct TableField(string Name, bool OwnsMetricName, bool HasText, bool HasNumbers);

using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;

namespace Tsdb.InfluxQL.Statements;

/// <summary>Builds the tables of results that have no time.</summary>
internal static class Listings
{
    public static InfluxSeries Of(string? name, string[] columns, IEnumerable<FieldValue[]> rows)
    {
        FieldValue[][] all = [.. rows];
        return new InfluxSeries(name, [], columns, timesNs: null, [.. columns.Select((_, i) => ColumnBuffer.Of(all.Select(row => row[i])))], all.Length);
    }

    /// <summary>Describes the columns of an empty listing.</summary>
    public static InfluxSeries Placeholder(bool hasName, string[] columns, FieldType type) =>
        new(hasName ? "" : null, [], columns, timesNs: null, new ColumnVector[columns.Length], rowCount: 0)
        {
            ColumnTypes = [.. columns.Select(_ => type)],
            IsPlaceholder = true,
        };

    public static FieldValue[] Row(params string[] cells) => [.. cells.Select(FieldValue.From)];
}

using Tsdb.Model.Schema;

namespace Tsdb.InfluxQL.Statements;

/// <summary>Builds the tables of results that have no time.</summary>
internal static class Listings
{
    public static InfluxSeries Of(string? name, string[] columns, IEnumerable<FieldValue[]> rows)
    {
        FieldValue[][] all = [.. rows];
        return new InfluxSeries(name, [], columns, timesNs: null, [.. columns.Select((_, i) => (FieldValue[])[.. all.Select(row => row[i])])], all.Length);
    }

    public static FieldValue[] Row(params string[] cells) => [.. cells.Select(FieldValue.From)];
}

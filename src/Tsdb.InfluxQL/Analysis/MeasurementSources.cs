using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Time;
using Tsdb.Tables.Schema;

namespace Tsdb.InfluxQL.Analysis;

internal static class MeasurementSources
{
    /// <summary>Returns the measurements that a source names or matches. See <see cref="SchemaReader.Find"/>.</summary>
    public static IEnumerable<Measurement> Find(this SchemaReader schema, Scope scope, MeasurementSource source, IEnumerable<string> fields) =>
        source.Name is { } name ? schema.Find(scope, name, fields) : schema.Listed(scope, TimeRange.All, source.Pattern!.IsMatch);
}

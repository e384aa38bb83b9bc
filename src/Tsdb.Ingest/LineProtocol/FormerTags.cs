using Tsdb.Model.Duplicates;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>
/// The names that a table has both as a tag and as a field. A record that was read from a row with such a tag has it as a field, and so another key: writing
/// it back would add a row beside that one. Serves one request; not thread-safe.
/// </summary>
internal sealed class FormerTags(RowTable table, string[] tags, string[] names, LineProtocolTarget target)
{
    private long _unusedFromNs = long.MaxValue; // no row from this time on has such a tag
    private long _usedFromNs = long.MinValue; // some row from this time on has

    /// <summary>Returns false if no row at a time is known to have such a tag.</summary>
    public bool MayBeAt(long timeNs) => timeNs < _unusedFromNs;

    /// <summary>Returns the name that a stored row with the time and the other tags of a record has as a tag; null if there is none.</summary>
    public string? Find(long timeNs, LabelSet own)
    {
        if (timeNs > _usedFromNs)
        {
            LabelMatcher[] place = [.. ((string[])[SchemaNames.DatabaseLabel, SchemaNames.PolicyLabel]).Select(name => LabelMatcher.OneOf(name, [own[name]]))];
            if (!Array.Exists(names, name => HasRow(name, place, new TimeRange(timeNs, long.MaxValue))))
            {
                _unusedFromNs = timeNs;
                return null;
            }

            _usedFromNs = timeNs;
        }

        string[] fields = [.. names.Where(name => own[name] is "")];
        IEnumerable<string> compared = tags.Union(own.Select(tag => tag.Name)).Union([SchemaNames.DatabaseLabel, SchemaNames.PolicyLabel])
            .Except([LabelNames.MetricName, .. fields, .. (target.Scope?.Labels ?? LabelSet.Empty).Select(label => label.Name)]);
        LabelMatcher[] others = [.. compared.Select(name => LabelMatcher.OneOf(name, [own[name]]))];
        return Array.Find(fields, name => HasRow(name, others, new TimeRange(timeNs, timeNs)));
    }

    private bool HasRow(string tag, LabelMatcher[] others, TimeRange range)
    {
        var metrics = LabelMatcher.OneOf(LabelNames.MetricName, table.Fields.Select(field => SchemaNames.MetricName(table.Measurement, field.Name)).Distinct());
        var selection = new SeriesSelection([metrics, LabelMatcher.NoneOf(tag, [""]), .. others], range) { LabelsOnly = true, Limit = 1, Notes = new() };
        return Array.Exists(target.Stored, source => source.LabelValues(tag, selection, CancellationToken.None).Count > 0);
    }
}

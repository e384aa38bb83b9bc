using System.Collections.Immutable;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Tables.Values;

namespace Tsdb.Tables.Schema;

/// <summary>Maps a measurement's fields and tags to series and labels.</summary>
/// <param name="Name">The name.</param>
/// <param name="Scope">Where its series are.</param>
/// <param name="Fields">The fields in the catalog, and the metrics outside of it that stand in for fields.</param>
internal sealed record Measurement(string Name, Scope Scope, ImmutableSortedDictionary<string, FieldEntry> Fields)
{
    private const int FieldsPerSelector = 10_000; // a deletion stores each selector in one record

    /// <summary>The tags that the catalog has recorded in this policy, whether or not a row still has them.</summary>
    public IEnumerable<string> RecordedTags =>
        Scope.Schema.TagsOf(Name).Where(tag => tag.Policy == Scope.Policy).Select(tag => TagOf(tag.Label)).OfType<string>();

    public string LabelOf(string tag) => Scope.LabelOf(Name, tag);

    /// <summary>Returns the tag that a label holds; null for an internal label.</summary>
    public string? TagOf(string label) =>
        Scope.IsInternal(label) ? null : label == Scope.DatabaseTagOf(Name) ? SchemaNames.DatabaseLabel : label;

    /// <summary>Returns true if another protocol than lines may write a field, which can then have histograms and staleness markers.</summary>
    public bool MayBeMetric(string field) => field == SchemaNames.ValueField || !Scope.Schema.FieldsOf(Name).ContainsKey(field);

    /// <summary>Returns the measurement without its other fields.</summary>
    public Measurement Only(IEnumerable<string> fields) =>
        this with { Fields = Fields.Clear().AddRange(fields.Where(Fields.ContainsKey).Select(field => KeyValuePair.Create(field, Fields[field]))) };

    /// <summary>Selects the float series of a field, or its typed series.</summary>
    public LabelMatcher[] Selector(FieldEntry field, bool isTyped) => Selector([field], hasFieldLabel: isTyped || !field.OwnsMetricName);

    /// <summary>A few selectors that together cover every tag set. Those of typed series come last.</summary>
    public IEnumerable<(LabelMatcher[] Matchers, bool IsTyped)> Selectors() =>
        OwnedSelectors().Concat(LabeledSelectors(field => !field.OwnsMetricName && field.NumericType != FieldType.None)).Select(matchers => (matchers, false))
            .Concat(LabeledSelectors(field => field.Types.Contains(FieldType.Text)).Select(matchers => (matchers, true)));

    /// <summary>Selectors of all series, including the exact copies of wide integers. Each applies to float and typed series alike.</summary>
    public IEnumerable<LabelMatcher[]> DeletionSelectors() =>
        OwnedSelectors().Concat(LabeledSelectors(field => !field.OwnsMetricName || field.Types.Any(type => type.IsInteger || type == FieldType.Text)));

    private IEnumerable<LabelMatcher[]> OwnedSelectors() =>
        Fields.Values.Where(field => field.OwnsMetricName).Chunk(FieldsPerSelector).Select(fields => Selector(fields, hasFieldLabel: false));

    // A selector of several fields also matches the metric name of one with the key of another. If that name ends with that key, as m_a_b does with b, the pair
    // is a field of another measurement, m_a. So such a key gets its own selector.
    private IEnumerable<LabelMatcher[]> LabeledSelectors(Func<FieldEntry, bool> isWanted)
    {
        FieldEntry[] wanted = [.. Fields.Values.Where(isWanted)];
        HashSet<string> endings =
            [SchemaNames.ValueField, .. wanted.SelectMany(field => SchemaNames.Splits(field.MetricName).Select(split => split.Field).Except([field.Name]))];
        foreach (FieldEntry[] fields in wanted.GroupBy(field => endings.Contains(field.Name)).SelectMany(some => some.Chunk(some.Key ? 1 : FieldsPerSelector)))
        {
            yield return Selector(fields, hasFieldLabel: true);
        }
    }

    private LabelMatcher[] Selector(FieldEntry[] fields, bool hasFieldLabel) =>
    [
        LabelMatcher.OneOf(LabelNames.MetricName, fields.Select(field => field.MetricName)),
        LabelMatcher.OneOf(SchemaNames.FieldLabel, hasFieldLabel ? fields.Select(field => field.Name) : [""]),
        .. Scope.Matchers(),
    ];
}

using System.Collections.Immutable;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Query.Functions.Info;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.InfluxQL.Schema;

/// <summary>The series of one value of the database label, in one retention policy or in all.</summary>
/// <param name="Database">The value of the database label; null if databases are not labels.</param>
/// <param name="Policy">The value of the policy label; null for all policies.</param>
/// <param name="Schema">The database's schema.</param>
internal sealed record Scope(string? Database, string? Policy, DatabaseSchema Schema)
{
    /// <summary>The name of the database in the catalog.</summary>
    public string CatalogName => Database ?? "";

    public IEnumerable<LabelMatcher> Matchers()
    {
        if (Database is not null)
        {
            yield return new LabelMatcher(MatchType.Equal, SchemaNames.DatabaseLabel, Database);
        }

        if (Policy is not null)
        {
            yield return new LabelMatcher(MatchType.Equal, SchemaNames.PolicyLabel, Policy);
        }
    }

    /// <summary>Returns true for a label that locates a series and is not one of its tags.</summary>
    public bool IsInternal(string label) =>
        label is LabelNames.MetricName or SchemaNames.FieldLabel or SchemaNames.PolicyLabel || (label == SchemaNames.DatabaseLabel && Database is not null);

    /// <summary>Returns the label that holds a tag in a measurement. A name that cannot be a tag gives a label that no series has.</summary>
    public string LabelOf(string measurement, string tag) =>
        tag == SchemaNames.DatabaseLabel && Database is not null ? Schema.DatabaseTags.GetValueOrDefault(measurement)?.Label ?? "exported_db"
        : IsInternal(tag) || tag == Schema.DatabaseTags.GetValueOrDefault(measurement)?.Label ? ""
        : tag;
}

/// <summary>Maps a measurement's fields and tags to series and labels.</summary>
/// <param name="Name">The name.</param>
/// <param name="Scope">Where its series are.</param>
/// <param name="Fields">The fields in the catalog, and the metrics outside of it that stand in for fields.</param>
internal sealed record Measurement(string Name, Scope Scope, ImmutableSortedDictionary<string, FieldEntry> Fields)
{
    public static LabelMatcher OneOf(string label, IReadOnlyCollection<string> values) => values.Count == 1
        ? new LabelMatcher(MatchType.Equal, label, values.First())
        : new LabelMatcher(MatchType.Matches, label, string.Join('|', values.Select(RegexText.Quote)));

    public string LabelOf(string tag) => Scope.LabelOf(Name, tag);

    /// <summary>Returns the tag that a label holds; null for an internal label.</summary>
    public string? TagOf(string label) =>
        Scope.IsInternal(label) ? null : label == Scope.Schema.DatabaseTags.GetValueOrDefault(Name)?.Label ? SchemaNames.DatabaseLabel : label;

    /// <summary>Returns the measurement without its other fields.</summary>
    public Measurement Only(IEnumerable<string> fields) =>
        this with { Fields = Fields.Clear().AddRange(fields.Where(Fields.ContainsKey).Select(field => KeyValuePair.Create(field, Fields[field]))) };

    /// <summary>Selects the float series of a field, or its typed series.</summary>
    public LabelMatcher[] Selector(FieldEntry field, bool isTyped) => Selector([field.MetricName], isTyped || !field.OwnsMetricName ? field.Name : "");

    /// <summary>Selectors that together cover every tag set. Those of typed series come last.</summary>
    public IEnumerable<(LabelMatcher[] Matchers, bool IsTyped)> Selectors()
    {
        if (Fields.Values.Where(field => field.OwnsMetricName).Select(field => field.MetricName).ToArray() is { Length: > 0 } owned)
        {
            yield return (Selector(owned, ""), false);
        }

        foreach (FieldEntry field in Fields.Values.Where(field => !field.OwnsMetricName && field.NumericType != FieldType.None))
        {
            yield return (Selector(field, isTyped: false), false);
        }

        foreach (FieldEntry field in Fields.Values.Where(field => field.Types.Contains(FieldType.Text)))
        {
            yield return (Selector(field, isTyped: true), true);
        }
    }

    /// <summary>Selectors of all series, including the exact copies of wide integers. Each applies to float and typed series alike.</summary>
    public IEnumerable<LabelMatcher[]> DeletionSelectors() => Selectors().Select(selector => selector.Matchers).Concat(
        from field in Fields.Values
        where field.OwnsMetricName && !field.Types.Contains(FieldType.Text) && field.Types.Any(type => type.IsInteger)
        select Selector(field, isTyped: true));

    private LabelMatcher[] Selector(string[] metricNames, string fieldLabel) =>
        [OneOf(LabelNames.MetricName, metricNames), new LabelMatcher(MatchType.Equal, SchemaNames.FieldLabel, fieldLabel), .. Scope.Matchers()];
}

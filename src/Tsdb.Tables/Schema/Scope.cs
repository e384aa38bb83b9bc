using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Tables.Schema;

/// <summary>The series of one value of the database label, in one retention policy or in all.</summary>
/// <param name="Database">The value of the database label; null for the series that databases without that label share.</param>
/// <param name="Policy">The value of the policy label; null for all policies.</param>
/// <param name="Schema">The database's schema.</param>
internal sealed record Scope(string? Database, string? Policy, DatabaseSchema Schema)
{
    /// <summary>The name of the database in the catalog.</summary>
    public string CatalogName => Database ?? "";

    /// <inheritdoc cref="PolicyEntry.Owner"/>
    public string Owner { get; init; } = "";

    /// <inheritdoc cref="ResolvedDatabase.IsUnifiedDefault"/>
    public bool IsUnifiedDefault { get; init; }

    /// <summary>True if the database label is a tag like any other.</summary>
    public bool IsDatabaseATag { get; init; } = Database is null;

    /// <summary>Keeps the separate databases out of the shared series; null if there are none.</summary>
    public LabelMatcher? Exclusion { get; init; }

    public IReadOnlyList<PolicyEntry> Policies => Schema.PoliciesOf(Owner);

    /// <summary>True if the series without a policy label may hold lines of a release that recorded neither their policy nor their fields.</summary>
    public bool MayHoldEarlierLines =>
        !IsUnifiedDefault && (Database is null || Schema.DeclaredPolicies.IsEmpty || Policies.Any(policy => policy.Data != BaseData.Own));

    public IEnumerable<LabelMatcher> Matchers()
    {
        if (Database is not null)
        {
            yield return new LabelMatcher(MatchType.Equal, SchemaNames.DatabaseLabel, Database);
        }

        if (Exclusion is not null)
        {
            yield return Exclusion;
        }

        if (Policy is not null)
        {
            yield return new LabelMatcher(MatchType.Equal, SchemaNames.PolicyLabel, Policy);
        }
    }

    /// <summary>Returns true for a label that locates a series and is not one of its tags.</summary>
    public bool IsInternal(string label) =>
        label is LabelNames.MetricName or SchemaNames.FieldLabel or SchemaNames.PolicyLabel || (label == SchemaNames.DatabaseLabel && !IsDatabaseATag);

    /// <summary>Returns the label that holds a measurement's tag <c>db</c> in place of the database label; null if there is none.</summary>
    public string? DatabaseTagOf(string measurement) => IsDatabaseATag ? null : Schema.DatabaseTags.GetValueOrDefault(measurement)?.Label;

    /// <summary>Returns the label that holds a tag in a measurement. A name that cannot be a tag gives a label that no series has.</summary>
    public string LabelOf(string measurement, string tag) =>
        tag == SchemaNames.DatabaseLabel && !IsDatabaseATag ? DatabaseTagOf(measurement) ?? "exported_db"
        : IsInternal(tag) || tag == DatabaseTagOf(measurement) ? ""
        : tag;
}

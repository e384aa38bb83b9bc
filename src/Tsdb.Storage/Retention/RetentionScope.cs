using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Retention;

/// <summary>The data that one retention setting applies to. A sample expires when the limit of any of its scopes expires it.</summary>
internal abstract record RetentionScope
{
    /// <summary>Names the setting in messages.</summary>
    public abstract string Describe(Func<TenantId, string> nameOf);
}

/// <summary>All raw samples: the default retention and its rules.</summary>
internal sealed record SamplesScope : RetentionScope
{
    public override string Describe(Func<TenantId, string> nameOf) => "the retention or its rules";
}

/// <summary>All blocks of a node, under its size limit. It hides nothing, and is no part of a decision or a move.</summary>
internal sealed record SizeScope : RetentionScope
{
    public override string Describe(Func<TenantId, string> nameOf) => "the size limit";
}

/// <summary>The rollups of one resolution.</summary>
internal sealed record RollupScope(long ResolutionNs) : RetentionScope
{
    public override string Describe(Func<TenantId, string> nameOf) =>
        $"the rollup rules of {RollupRule.TextOf(TimeSpan.FromTicks(ResolutionNs / TimeSpan.NanosecondsPerTick))}";
}

/// <summary>The samples and rollups of a tenant.</summary>
internal sealed record TenantScope(TenantId Tenant) : RetentionScope
{
    public override string Describe(Func<TenantId, string> nameOf) =>
        Tenant == TenantId.Default ? "the retention of the default tenant" : $"the retention of tenant {nameOf(Tenant)}";
}

/// <summary>The samples and rollups of an InfluxQL retention policy. The label of a base policy is empty.</summary>
internal sealed record PolicyScope(TenantId Tenant, string Database, string Label) : RetentionScope
{
    public override string Describe(Func<TenantId, string> nameOf) =>
        $"the {(Label.Length == 0 ? "base retention policy" : $"retention policy {Label}")} "
        + $"on {(Database.Length == 0 ? SchemaNames.DefaultDatabase : Database)}"
        + (Tenant == TenantId.Default ? "" : $" of tenant {nameOf(Tenant)}");

    /// <summary>Selects its series within the tenant.</summary>
    public LabelMatcher[] Matchers() => [new(MatchType.Equal, SchemaNames.DatabaseLabel, Database), new(MatchType.Equal, SchemaNames.PolicyLabel, Label)];
}

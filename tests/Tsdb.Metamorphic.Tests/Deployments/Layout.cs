namespace Tsdb.Metamorphic.Tests.Deployments;

/// <summary>The kinds of <see cref="Deployment"/>.</summary>
internal enum Layout
{
    Server,
    Library,
    Replicas,
    ShardGroups,
    Tier,
    Tenant,
    Scope,
    Forwarded,
    ReadOnly,
}

namespace Tsdb.AspNetCore.Access.Guarding;

/// <summary>Marks an anonymous request that has only the permission <c>ingest</c>, so that an import neither shows stored rows nor changes a mapping.</summary>
internal sealed class IngestOnlyFeature
{
    public static IngestOnlyFeature Instance { get; } = new();
}

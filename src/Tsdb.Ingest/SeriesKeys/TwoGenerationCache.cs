using Tsdb.Model.Placement;

namespace Tsdb.Ingest.SeriesKeys;

/// <summary>
/// A cache that leads from what a message calls a series to its handle. It is bounded by two generations: new entries go to the young one, and so does an entry
/// of the old one that is used again, if the engine still knows its series. What was not used for two generations is forgotten.
/// </summary>
/// <remarks>
/// Each session has one, over entries that all share; it sees those of the tenant whose request it serves. To be derived from: a cache adds how entries are
/// found and stored.
/// </remarks>
/// <typeparam name="TGeneration">Holds the entries.</typeparam>
/// <param name="shared">The entries of all tenants.</param>
internal abstract class TwoGenerationCache<TGeneration>(CacheGenerations<TGeneration> shared)
    where TGeneration : class, ICacheGeneration, new()
{
    private CacheGenerations<TGeneration>.Pair _own = shared.Of(TenantId.Default);

    /// <summary>The entries of all tenants.</summary>
    public CacheGenerations<TGeneration> Shared => shared;

    /// <summary>Where entries are looked for first.</summary>
    protected TGeneration Young => _own.Young;

    /// <summary>Where idle entries are; before one is used, the engine is asked whether it knows its series.</summary>
    protected TGeneration Old => _own.Old;

    /// <summary>Turns to the entries of a tenant. To be called before each request.</summary>
    public void Serve(TenantId tenant) => _own = shared.Of(tenant);

    /// <summary>Asks the engine whether series have left memory. To be called before each batch.</summary>
    public void Follow() => shared.Follow();

    /// <summary>The generation a new entry goes to. To be called with the gate held.</summary>
    protected TGeneration MakeRoom() => shared.MakeRoom(_own);
}

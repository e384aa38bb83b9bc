using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;

namespace Tsdb.Storage.Tiering.Store;

/// <summary>The access of a data directory to its storage tier. Safe for concurrent use.</summary>
internal sealed class StorageTier : IDisposable
{
    /// <summary>Opens the store and an empty cache. Makes no request.</summary>
    public StorageTier(TierOptions options, IFileSystem files, DataDirectory directory, TimeProvider time, ILogger log)
    {
        Options = options;
        Store = new TierStore(options.Open(options.Address), time, Metrics);
        Files = new TieredFiles(Store);
        Cache = new ExtentCache(files, directory.TierCache, options, time, log);
        Fetcher = new ExtentFetcher(Store, Cache, time);
    }

    public TierOptions Options { get; }

    public TierMetrics Metrics { get; } = new();

    public TierStore Store { get; }

    public TieredFiles Files { get; }

    public ExtentCache Cache { get; }

    public ExtentFetcher Fetcher { get; }

    /// <inheritdoc/>
    public void Dispose()
    {
        Store.Dispose();
        Cache.Dispose();
        Metrics.Dispose();
    }
}

using Tsdb.Model.Objects;

namespace Tsdb.Storage.Tiering.Store;

/// <summary>The settings of a storage tier (docs/operating/tiering.md).</summary>
/// <param name="Address">Where it is.</param>
/// <param name="Open">Opens the object store, without making a request.</param>
internal sealed record TierOptions(TierAddress Address, Func<TierAddress, IObjectStore> Open)
{
    /// <summary>The default of <see cref="After"/>.</summary>
    public static readonly TimeSpan DefaultAfter = TimeSpan.FromDays(30);

    /// <summary>The default of <see cref="Grace"/>.</summary>
    public static readonly TimeSpan DefaultGrace = TimeSpan.FromHours(24);

    /// <summary>The default of <see cref="CacheBytes"/>.</summary>
    public const long DefaultCacheBytes = 10L << 30;

    /// <summary>A window is tiered once its end is this old; null for never.</summary>
    public TimeSpan? After { get; init; } = DefaultAfter;

    /// <summary>How long a released block stays in the store.</summary>
    public TimeSpan Grace { get; init; } = DefaultGrace;

    /// <summary>The size limit of the cache of tiered chunks.</summary>
    public long CacheBytes { get; init; } = DefaultCacheBytes;

    /// <summary>Returns true if the data directory's disk can spare some more bytes.</summary>
    public Func<long, bool> HasRoomFor { get; init; } = _ => true;

    /// <summary>The host and the path of the data directory.</summary>
    public string Owner { get; init; } = "";

    /// <summary>The node's role in its cluster; null for a single server.</summary>
    public ITierRole? Role { get; init; }
}

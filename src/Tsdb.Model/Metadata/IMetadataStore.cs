namespace Tsdb.Model.Metadata;

/// <summary>Stores the latest metadata of each metric family. Safe for concurrent use.</summary>
public interface IMetadataStore
{
    /// <summary>
    /// Sets a family's metadata. It is visible immediately and durable after <see cref="SaveAsync"/>. An unchanged entry costs one lookup, so this may be
    /// called for every series of every request.
    /// </summary>
    /// <param name="family">The family's name, UTF-8. Nothing is kept when it is empty, too long or not UTF-8, or when the store is full.</param>
    /// <param name="type">What kind of metric it is.</param>
    /// <param name="help">What it means; cut when it is very long.</param>
    /// <param name="unit">The unit of its values.</param>
    void Set(ReadOnlySpan<byte> family, MetricType type, ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit);

    /// <summary>Completes when all earlier changes are durable; immediately if there are none.</summary>
    /// <exception cref="Errors.UnavailableException">The disk write failed. The changes stay visible, and the next call retries.</exception>
    ValueTask SaveAsync(CancellationToken cancellationToken);

    /// <summary>All of it, by family in ordinal order of UTF-8.</summary>
    IReadOnlyList<MetricMetadata> List();
}

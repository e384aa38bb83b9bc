namespace Tsdb.Model.Metadata;

/// <summary>Stores the latest metadata of each metric family. Safe for concurrent use.</summary>
internal interface IMetadataStore
{
    /// <summary>
    /// Sets a family's metadata. It is visible immediately and durable after <see cref="SaveAsync"/>. An unchanged entry costs one lookup, so this may be
    /// called for every series of every request.
    /// </summary>
    /// <param name="family">The family name in UTF-8. The call is ignored if the name is empty, too long or invalid UTF-8, or if the store is full.</param>
    /// <param name="type">The metric type.</param>
    /// <param name="help">The help text; truncated if too long.</param>
    /// <param name="unit">The unit of its values.</param>
    void Set(ReadOnlySpan<byte> family, MetricType type, ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit);

    /// <summary>Completes when all earlier changes are durable; immediately if there are none.</summary>
    /// <exception cref="Errors.UnavailableException">The disk write failed. The changes stay visible, and the next call retries.</exception>
    ValueTask SaveAsync(CancellationToken cancellationToken);

    /// <summary>Returns all metadata, sorted bytewise by UTF-8 family name.</summary>
    IReadOnlyList<MetricMetadata> List();
}

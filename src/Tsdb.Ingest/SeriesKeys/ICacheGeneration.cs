namespace Tsdb.Ingest.SeriesKeys;

/// <summary>
/// The entries added between two rotations of a <see cref="TwoGenerationCache{TGeneration}"/>. Reads are lock-free; the cache serializes writers.
/// </summary>
internal interface ICacheGeneration
{
    /// <summary>Memory held, in bytes.</summary>
    long SizeBytes { get; }
}

using Tsdb.Encoding.Columns;

namespace Tsdb.Storage.Chunks;

/// <summary>The values of a chunk where they are kept decoded.</summary>
/// <param name="Packed">They, and perhaps others; null when they are not kept.</param>
/// <param name="First">Where the chunk's begin.</param>
internal readonly record struct KeptValues(PackedValues? Packed, int First);

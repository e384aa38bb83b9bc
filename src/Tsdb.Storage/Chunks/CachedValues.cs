using Tsdb.Codecs.Columns;

namespace Tsdb.Storage.Chunks;

/// <summary>The location of a chunk's cached decoded values.</summary>
/// <param name="Packed">The buffer, possibly shared with other chunks; null if the values are not cached.</param>
/// <param name="First">The index of the chunk's first value.</param>
internal readonly record struct CachedValues(PackedValues? Packed, int First);

namespace Tsdb.Tool.PrometheusData;

/// <summary>A series of a block.</summary>
/// <param name="Reference">The series reference used by the block's tombstones.</param>
/// <param name="Labels">Canonical labels.</param>
/// <param name="Chunks">Where its chunks are: the number of the file in the upper 32 bits, from 0, the offset in the lower.</param>
internal sealed record IndexedSeries(ulong Reference, byte[] Labels, ulong[] Chunks);

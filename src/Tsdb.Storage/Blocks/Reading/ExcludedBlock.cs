using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Blocks.Reading;

/// <summary>A live block that is excluded from reads because its index or metadata is corrupt. All of its samples are missing. Immutable.</summary>
/// <param name="Id">The block.</param>
/// <param name="Meta">Its metadata; null if that is unreadable too.</param>
/// <param name="Error">The error.</param>
internal sealed record ExcludedBlock(BlockId Id, BlockMeta? Meta, CorruptionException Error)
{
    /// <summary>The block's time range; unbounded if unknown.</summary>
    public TimeRange Range => Meta?.Range ?? TimeRange.All;

    /// <summary>A human-readable description of the missing data.</summary>
    public string Loss =>
        Meta is null
            ? $"samples in an unknown time range, because block {Id}"
            : $"up to {Meta.SampleCount} samples of {Meta.SeriesCount} series from {Range}, because block {Id}";

    /// <summary>Warns a reader whose range overlaps the block.</summary>
    /// <param name="notes">Receives the warning; null if the caller cannot report it.</param>
    /// <exception cref="CorruptionException"><paramref name="notes"/> is null, or accepts only a complete result.</exception>
    public void Warn(ReadingNotes? notes)
    {
        if (notes is null)
        {
            throw new CorruptionException(Error.Path, Error.OffsetBytes, Error.Detail);
        }

        notes.ReportCorrupt($"samples may be missing: {Loss} is corrupt", Error);
    }
}

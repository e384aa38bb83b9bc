using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Selecting;

/// <summary>Narrows the range of a series to the chunks that can have its latest sample, so that the older ones are not read. Not thread-safe.</summary>
/// <param name="snapshot">The sources.</param>
/// <param name="series">The series.</param>
/// <param name="range">The requested range.</param>
internal sealed class LatestRanges(SourceSnapshot snapshot, PartJoiner series, TimeRange range)
{
    /// <summary>The latest sample is looked for first within this time of the newest one of any series.</summary>
    public const long RecentNs = 3600 * Timestamps.NsPerSecond;

    private readonly List<ChunkSlice> _chunks = [];
    private readonly TimeRange _recent = range with
    {
        MinTimeNs = Math.Max(range.MinTimeNs, Timestamps.AddSaturating(Math.Min(range.MaxTimeNs, snapshot.NewestNs), -RecentNs)),
    };

    private MissingChunks _ignored = new(new ReadingNotes()); // the narrowed range includes the corrupt chunks that matter

    /// <summary>Returns the range for the series at a position. The latest sample is not before the first one of any unmasked chunk.</summary>
    public TimeRange Of(int position, SampleKind kind) =>
        (StartOfLast(position, kind, _recent) ?? StartOfLast(position, kind, range)) is { } startNs
            ? range with { MinTimeNs = Math.Max(range.MinTimeNs, startNs) }
            : range;

    private long? StartOfLast(int position, SampleKind kind, TimeRange searched)
    {
        _chunks.Clear();
        _ignored = _ignored.Count > 0 ? new MissingChunks(new ReadingNotes()) : _ignored;
        for (int index = series.Heads[position]; index >= 0; index = series[index].Next)
        {
            if (kind == SampleKind.Float)
            {
                snapshot.CollectChunks(series[index].Source, series[index].Series, searched, _chunks, _ignored);
            }
            else
            {
                snapshot.CollectOpaque(series[index].Source, series[index].Series, searched, _chunks, _ignored);
            }
        }

        return _chunks.Where(chunk => chunk.Hidden is null && chunk.MinTimeNs <= range.MaxTimeNs).Max(chunk => (long?)chunk.MinTimeNs);
    }
}

using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Tests.Masking;

/// <summary>Masks a time range of the matching series, in both memtables and blocks.</summary>
internal sealed class TestOrigin(LabelMatcher matcher, TimeRange range) : IMaskOrigin
{
    public ISeriesMask? MaskOf(Block block) => MaskOf((ILabelIndex)block);

    public ISeriesMask? MaskOf(SeriesTable series, TimeRange held) => held.Overlaps(range) ? MaskOf(series) : null;

    private Mask MaskOf(ILabelIndex index)
    {
        var matches = new PostingBuffer();
        SeriesSelector.Select(index, [matcher], matches);
        return new Mask([.. matches.Items], HiddenTimes.Of(range));
    }

    private sealed class Mask(HashSet<uint> series, HiddenTimes hidden) : ISeriesMask
    {
        public HiddenTimes? Of(uint number) => series.Contains(number) ? hidden : null;
    }
}

using Tsdb.Model.Reading;

namespace Tsdb.Storage.Blocks.Packs;

/// <summary>One field of a pack. Its series are numbered from 0 in the order of their tag sets. Safe for concurrent use.</summary>
/// <param name="Field">The field.</param>
/// <param name="SeriesCount">The number of tag sets that have a value of it.</param>
/// <param name="SampleCount">The number of its values.</param>
/// <param name="TagSets">Those tag sets; null if all have one.</param>
internal sealed record PackColumn(RowField Field, int SeriesCount, long SampleCount, FixedWidthInts? TagSets)
{
    public int TagSetOf(int series) => TagSets is { } some ? some[series] : series;

    /// <summary>Returns -1 if the tag set has no value of the field.</summary>
    public int SeriesOf(int tagSet)
    {
        if (TagSets is not { } some)
        {
            return tagSet;
        }

        int series = some.CountBelow(tagSet);
        return series < SeriesCount && some[series] == tagSet ? series : -1;
    }
}

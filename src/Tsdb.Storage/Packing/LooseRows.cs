using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Packing;

/// <summary>The series of a table that have chunks of their own, as rows. It holds their tags, and reads their samples from its sources.</summary>
internal sealed class LooseRows : RowSource
{
    /// <summary>About the memory that it takes at most for each series, while it is created.</summary>
    public const int BytesPerSeries = 128;

    private readonly IReadOnlyList<LooseSource> _sources;
    private readonly LooseSeries[] _series; // by tag set; their columns are those of Fields
    private readonly int[] _starts; // the first series of each tag set, and then their count
    private readonly long[] _sampleCounts;
    private readonly List<GroupEntry> _groups = [];

    private LooseRows(IReadOnlyList<LooseSource> sources, RowField[] fields, LooseSurvey survey, int groupRows)
    {
        var tagSets = new PayloadBuilder();
        (int[] sorted, _starts) = survey.TagSets.Write(tagSets);
        var section = Section.CopyOf(tagSets.Payload);
        SectionCursor cursor = section.CursorAt(0);
        (_sources, TagSets) = (sources, new TagSets(section, ref cursor));

        long[] sampleCounts = new long[fields.Length];
        survey.Series.ForEach(series => sampleCounts[series.Column] += series.SampleCount);
        int[] used = [.. Enumerable.Range(0, fields.Length).Where(column => sampleCounts[column] > 0)];
        (Fields, _sampleCounts) = (Array.ConvertAll(used, column => fields[column]), Array.ConvertAll(used, column => sampleCounts[column]));
        int[] columns = [.. Enumerable.Range(0, fields.Length).Select(column => Array.BinarySearch(used, column))];
        _series = Array.ConvertAll(sorted, index => survey.Series[index] with { Column = columns[survey.Series[index].Column] });
        Range = CutGroups(groupRows);
    }

    public override TagSets TagSets { get; }

    public override RowField[] Fields { get; }

    public override TimeRange Range { get; }

    public override int GroupCount => _groups.Count;

    /// <summary>Sorted by tag set.</summary>
    public ReadOnlySpan<LooseSeries> Series => _series;

    /// <summary>Lists the series of a table in sources that share none, such as the shards of the head. Returns null if they do not suit a pack.</summary>
    public static LooseRows? TryCreate(IReadOnlyList<LooseSource> sources, LooseSurvey survey, int groupRows, CancellationToken cancellationToken) =>
        sources.Index().All(source => survey.TryAdd(source.Item, source.Index, cancellationToken))
            ? new LooseRows(sources, survey.Fields, survey, groupRows)
            : null;

    public override long CountSamples(int column) => _sampleCounts[column];

    public override GroupEntry GroupAt(int group) => _groups[group];

    public override GroupReader OpenReader(TimeRange range) => new LooseReader(_sources, Fields, SeriesOf, _groups, range);

    private ReadOnlySpan<LooseSeries> SeriesOf(int tagSet, int tagSetCount) => _series.AsSpan(_starts[tagSet].._starts[tagSet + tagSetCount]);

    // A group has whole tag sets, and an estimate of its rows.
    private TimeRange CutGroups(int groupRows)
    {
        (TimeRange all, TimeRange held, int first, int rowCount) = (TimeRange.None, TimeRange.None, 0, 0);
        for (int tagSet = 0; tagSet < TagSets.Count; tagSet++)
        {
            int longest = 0;
            foreach (LooseSeries series in SeriesOf(tagSet, 1))
            {
                (held, longest) = (held.Hull(series.Range), Math.Max(longest, series.SampleCount));
            }

            rowCount += longest;
            if (rowCount >= groupRows || tagSet == TagSets.Count - 1)
            {
                _groups.Add(new GroupEntry(first, tagSet + 1 - first, rowCount, Offset: 0, held.MinTimeNs, held.MaxTimeNs, LastTimeNs: long.MaxValue));
                (all, held, first, rowCount) = (all.Hull(held), TimeRange.None, tagSet + 1, 0);
            }
        }

        return all;
    }
}

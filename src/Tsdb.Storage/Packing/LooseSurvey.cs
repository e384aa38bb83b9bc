using System.Runtime.InteropServices;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Writing.Packs;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Packing;

/// <summary>A series of a <see cref="LooseSource"/> that has samples.</summary>
/// <param name="Range">Bounds of their times.</param>
/// <param name="Series">Its number in the source.</param>
/// <param name="SampleCount">An upper bound of their number.</param>
/// <param name="Column">The index of its field.</param>
/// <param name="Source">The index of its source.</param>
internal readonly record struct LooseSeries(TimeRange Range, uint Series, int SampleCount, int Column, int Source);

/// <summary>Lists the series of a table with their tags, and stops as soon as they turn out unsuited to a pack. Single use; not thread-safe.</summary>
/// <param name="postings">Finds the series.</param>
/// <param name="range">The times to read.</param>
/// <param name="maxMeanSamples">The most samples that the series may have on average.</param>
/// <param name="onProgress">Called now and then with the number of series so far, if it is not null. It may throw.</param>
internal sealed class LooseSurvey(FieldPostings postings, TimeRange range, int maxMeanSamples, Action<int>? onProgress)
{
    private const int MaxSeriesSamples = 1 << 18; // the rows of a tag set are joined in memory
    private const int SpareSamples = 1 << 18; // the first series may be the longest
    private const int SeriesPrefetched = 32;

    private static readonly (int Tag, int Code) NoTag = (-1, 0);

    private readonly List<ChunkSlice> _chunks = [];
    private readonly int[] _codes = new int[Blocks.Packs.TagSets.MaxTags];
    private readonly Dictionary<uint, (int Tag, int Code)> _known = []; // by pair of the current source
    private (uint Pair, (int Tag, int Code) Meaning)[] _previous = []; // the labels of the last series, most of which the next has too
    private long _sampleCount;

    public RowField[] Fields => postings.Table.Fields;

    /// <summary>Has the tag set of each of <see cref="Series"/>.</summary>
    public TagSetsBuilder TagSets { get; } = new();

    public List<LooseSeries> Series { get; } = [];

    /// <summary>Adds the series of a source. Returns false if they are long, or have histograms or too many tags.</summary>
    public bool TryAdd(LooseSource source, int sourceIndex, CancellationToken cancellationToken)
    {
        _known.Clear();
        _previous = [];
        var series = new PostingBuffer();
        for (int column = 0; column < postings.Table.Fields.Length; column++)
        {
            postings.Select(source.Index, column, series, cancellationToken);
            IPairReader labels = source.Index.ReadPairs();
            bool isSuited = TryAdd(source, new LooseSeries { Column = column, Source = sourceIndex }, series.Items, labels, cancellationToken);
            labels.Complete();
            if (!isSuited)
            {
                return false;
            }
        }

        return true;
    }

    private bool TryAdd(LooseSource source, LooseSeries ofField, ReadOnlySpan<uint> series, IPairReader labels, CancellationToken cancellationToken)
    {
        SeriesNamespace space = postings.NamespaceOf(postings.Table.Fields[ofField.Column]);
        for (int i = 0; i < series.Length; i++)
        {
            if (i % SeriesPrefetched == 0)
            {
                cancellationToken.ThrowIfCancellationRequested();
                onProgress?.Invoke(Series.Count);
                source.Prefetch?.Invoke(series[i..Math.Min(i + SeriesPrefetched, series.Length)]);
            }

            if (!TryFindChunks(source, series[i], space.IsTyped))
            {
                return false;
            }

            if (_chunks.Count > 0 && !(TryAddSamples(ofField with { Series = series[i] }) && TryAddTags(labels, series[i], space)))
            {
                return false;
            }
        }

        return true;
    }

    // Returns false if a series of floats has histograms too.
    private bool TryFindChunks(LooseSource source, uint series, bool isTyped)
    {
        _chunks.Clear();
        if (isTyped)
        {
            source.Find(series, SampleKind.Histogram, range, _chunks);
            return true;
        }

        bool mayHaveOpaque = source.Find(series, SampleKind.Float, range, _chunks);
        int floatChunks = _chunks.Count;
        if (mayHaveOpaque)
        {
            source.Find(series, SampleKind.Histogram, range, _chunks);
        }

        return _chunks.Count == floatChunks;
    }

    private bool TryAddSamples(LooseSeries series)
    {
        (TimeRange held, long count) = (TimeRange.None, 0);
        foreach (ref readonly ChunkSlice chunk in CollectionsMarshal.AsSpan(_chunks))
        {
            held = held.Hull(new TimeRange(chunk.MinTimeNs, chunk.MaxTimeNs));
            count += chunk.Count;
        }

        _sampleCount += count;
        Series.Add(series with { Range = held, SampleCount = int.CreateSaturating(count) });
        return count <= MaxSeriesSamples && _sampleCount <= SpareSamples + ((long)maxMeanSamples * Series.Count);
    }

    private bool TryAddTags(IPairReader labels, uint series, SeriesNamespace space)
    {
        ReadOnlySpan<uint> pairs = labels.PairsOf(series);
        if (_previous.Length < pairs.Length)
        {
            _previous = [.. Enumerable.Repeat((IPairReader.None, NoTag), pairs.Length)];
        }

        _codes.AsSpan(0, TagSets.TagCount).Clear();
        for (int i = 0; i < pairs.Length; i++)
        {
            if (_previous[i].Pair != pairs[i])
            {
                ref (int, int) meaning = ref CollectionsMarshal.GetValueRefOrAddDefault(_known, pairs[i], out bool isKnown);
                _previous[i] = (pairs[i], isKnown ? meaning : meaning = Intern(labels, pairs[i], space));
            }

            (int tag, int code) = _previous[i].Meaning;
            if (tag >= _codes.Length)
            {
                return false;
            }

            if (tag >= 0)
            {
                _codes[tag] = code;
            }
        }

        TagSets.Add(_codes);
        return true;
    }

    private (int Tag, int Code) Intern(IPairReader labels, uint pair, SeriesNamespace space)
    {
        ReadOnlySpan<byte> stored = labels.TextOf(labels.NameOf(pair));
        if (stored.SequenceEqual(SeriesNamespace.MarkerUtf8))
        {
            return NoTag;
        }

        ReadOnlySpan<byte> name = stored[space.Prefix.Length..];
        if (name.SequenceEqual(LabelNames.MetricNameUtf8) || System.Text.Ascii.Equals(name, SchemaNames.FieldLabel))
        {
            return NoTag;
        }

        int tag = TagSets.TagOf(name);
        return (tag, TagSets.CodeOf(tag, labels.ValueOf(pair)));
    }
}

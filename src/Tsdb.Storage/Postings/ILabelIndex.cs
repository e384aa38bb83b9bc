using Tsdb.Model.Matching;

namespace Tsdb.Storage.Postings;

/// <summary>
/// Finds series by their labels within one memtable shard or one block. Series are numbered; a posting list is an ascending list of these numbers.
/// </summary>
/// <remarks>
/// Matchers are resolved by <c>SeriesSelector</c> over this interface, the same way for the head and for blocks. The series of a block's packs have numbers
/// from <see cref="SeriesLimit"/> on, and labels, but no pairs: the counts and lists leave them out. Safe for concurrent use.
/// </remarks>
internal interface ILabelIndex
{
    /// <summary>The number of series, for sizing buffers.</summary>
    int SeriesCount { get; }

    /// <summary>Series with lower numbers are fully indexed. Others are still being added and may be found by only some of their labels.</summary>
    uint SeriesLimit { get; }

    /// <summary>Adds every series' number.</summary>
    void CopyAll(PostingBuffer postings);

    /// <summary>Opens a reader of the label pairs and their posting lists. Call <see cref="IPairReader.Complete"/> before using what was read.</summary>
    IPairReader ReadPairs();

    /// <summary>The namespaces of the packed series, with repetitions.</summary>
    IEnumerable<SeriesNamespace> PackedNamespaces => [];

    /// <summary>Adds the packed series that match a selector, ascending.</summary>
    void SelectPacked(IReadOnlyList<LabelMatcher> matchers, PostingBuffer result, CancellationToken cancellationToken)
    {
    }

    /// <summary>Appends the canonical labels of a series.</summary>
    void CopyLabels(uint series, System.Buffers.IBufferWriter<byte> canonicalLabels);

    /// <summary>Opens a reader of the labels of the series that exist now.</summary>
    /// <param name="names">The wanted labels, as in <see cref="Model.Reading.ISeriesCursor.LabelsWith"/>; null for all.</param>
    LabelReader ReadLabels(byte[][]? names) => new CopyingLabelReader(this);
}

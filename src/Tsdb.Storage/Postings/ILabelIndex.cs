namespace Tsdb.Storage.Postings;

/// <summary>
/// Finds series by their labels within one memtable shard or one block. Series are numbered; a posting list is an ascending list of these numbers.
/// </summary>
/// <remarks>
/// Matchers are resolved by <c>SeriesSelector</c> over this interface, the same way for the head and for blocks. Safe for concurrent use.
/// </remarks>
internal interface ILabelIndex
{
    /// <summary>The number of series, for sizing buffers.</summary>
    int SeriesCount { get; }

    /// <summary>Series with lower numbers are fully indexed. Others are still being added and may be found by only some of their labels.</summary>
    uint SeriesLimit { get; }

    /// <summary>Adds every series' number.</summary>
    void CopyAll(PostingBuffer postings);

    /// <summary>Returns the number of series with <c>name=value</c>.</summary>
    int CountPostings(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value);

    /// <summary>Adds the numbers of the series with <c>name=value</c>; none when no series has it.</summary>
    void CopyPostings(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, PostingBuffer postings);

    /// <summary>Passes each value of a label to a visitor, in no particular order, and adds the postings of the values that it accepts.</summary>
    void VisitValues<TVisitor>(ReadOnlySpan<byte> name, ref TVisitor visitor)
        where TVisitor : ILabelValueVisitor, allows ref struct;

    /// <summary>Returns the distinct label names, in no particular order.</summary>
    IReadOnlyList<byte[]> Names();

    /// <summary>Appends the canonical labels of a series.</summary>
    void CopyLabels(uint series, System.Buffers.IBufferWriter<byte> canonicalLabels);

    /// <summary>Like the other overload, but may omit labels with other names; see <see cref="Model.Reading.ISeriesCursor.LabelsWith"/>.</summary>
    void CopyLabels(uint series, byte[][] names, System.Buffers.IBufferWriter<byte> canonicalLabels) => CopyLabels(series, canonicalLabels);
}

/// <summary>Receives the values of a label; see <see cref="ILabelIndex.VisitValues"/>.</summary>
internal interface ILabelValueVisitor
{
    /// <summary>The common prefix of all wanted values, or empty. A sorted index may skip other values.</summary>
    ReadOnlySpan<byte> Prefix { get; }

    /// <summary>Returns true to receive the postings of a value. The value is borrowed.</summary>
    bool Wants(ReadOnlySpan<byte> value);

    /// <summary>Receives the postings of accepted values.</summary>
    PostingBuffer Postings { get; }
}

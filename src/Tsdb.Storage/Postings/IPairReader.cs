namespace Tsdb.Storage.Postings;

/// <summary>Reads an <see cref="ILabelIndex"/> by the numbers of its label names and <c>name=value</c> pairs. Not thread-safe.</summary>
/// <remarks>Costs are rough estimates, in units of the time to decode one posting. They only choose between equivalent ways to a result.</remarks>
internal interface IPairReader
{
    /// <summary>Stands for a name or pair that does not exist.</summary>
    const uint None = uint.MaxValue;

    /// <summary>True if no series is ever added, and the pairs of a name come in the order of their values.</summary>
    bool IsSealed { get; }

    /// <summary>The number of label names.</summary>
    int NameCount { get; }

    /// <summary>Adds the numbers of all label names, in no particular order.</summary>
    void CopyNames(PostingBuffer names);

    /// <summary>The number of a label name, or <see cref="None"/>.</summary>
    uint FindName(ReadOnlySpan<byte> text);

    /// <summary>The text of a label name.</summary>
    ReadOnlySpan<byte> TextOf(uint name);

    /// <summary>The number of a pair, or <see cref="None"/>.</summary>
    uint FindPair(uint name, ReadOnlySpan<byte> value);

    /// <summary>Returns pairs of a name that include all whose value starts with a prefix. <see cref="NextPair"/> leads from the first to the others.</summary>
    (uint First, int Count) PairsOfName(uint name, ReadOnlySpan<byte> prefix);

    /// <summary>The next pair of the same name. Meaningless for the last one.</summary>
    uint NextPair(uint pair);

    /// <summary>The number of a pair's name.</summary>
    uint NameOf(uint pair);

    /// <summary>The value of a pair, valid until the next call.</summary>
    ReadOnlySpan<byte> ValueOf(uint pair);

    /// <summary>The pairs of a series, valid until another series is read.</summary>
    ReadOnlySpan<uint> PairsOf(uint series);

    /// <summary>The pair of a series that has the given name, or <see cref="None"/>.</summary>
    uint PairOf(uint series, uint name);

    /// <summary>The cost of reading the pairs of some ascending series.</summary>
    long CostOfReading(ReadOnlySpan<uint> series);

    /// <summary>The length of a pair's posting list.</summary>
    int CountPostings(uint pair);

    /// <summary>Adds the whole posting list of a pair.</summary>
    void CopyPostings(uint pair, PostingBuffer postings);

    /// <summary>The cost of looking up a number of series in the posting list of a pair.</summary>
    long CostOfWalk(uint pair, int seriesCount);

    /// <summary>Starts reading the posting list of a pair piece by piece.</summary>
    PostingWalk Walk(uint pair);

    /// <summary>Returns the next piece of a posting list that reaches <paramref name="from"/>, or an empty span if none is left.</summary>
    /// <param name="walk">The position, which is advanced.</param>
    /// <param name="from">Lower numbers may be skipped.</param>
    /// <param name="scratch">May receive the piece; not empty.</param>
    ReadOnlySpan<uint> Read(scoped ref PostingWalk walk, uint from, Span<uint> scratch);

    /// <summary>Ends the use of the reader, and verifies that what it returned is valid. Not needed after an error.</summary>
    /// <exception cref="Model.Errors.CorruptionException">A page of the index was lost.</exception>
    void Complete();
}

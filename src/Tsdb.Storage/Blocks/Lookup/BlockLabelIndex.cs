using System.Buffers;
using Tsdb.Model.Placement;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Blocks.Lookup;

/// <summary>The label index of a block, read in place from the mapped file. Safe for concurrent use.</summary>
internal sealed class BlockLabelIndex : ILabelIndex
{
    private const int MaxIdleReaders = 8;
    private const int ReaderSpacing = 16; // slots between CPUs, to avoid false sharing

    private readonly BlockFile _file;
    private readonly SymbolsSection _symbols;
    private readonly LabelsSection _labels;
    private readonly SeriesRows _rows;
    private readonly BloomFilter? _pairs; // null in blocks without one

    // One cached reader per CPU, taken atomically and created on demand. Threads sharing a reader would keep moving each other's position.
    private readonly SeriesRowReader?[] _idleReaders = new SeriesRowReader?[Math.Min(Environment.ProcessorCount, MaxIdleReaders) * ReaderSpacing];
    private PairLookupCache? _pairCache; // created lazily; a race only loses cached entries

    /// <summary>Wraps the sections of an index file and validates their headers.</summary>
    public BlockLabelIndex(BlockFile file)
    {
        _file = file;
        _symbols = new SymbolsSection(file.SectionOf(SectionType.Symbols));
        _labels = new LabelsSection(file.SectionOf(SectionType.Labels), _symbols);
        _rows = new SeriesRows(file.SectionOf(SectionType.Series));
        _pairs = file.Has(SectionType.BloomFilter) ? new BloomFilter(file.SectionOf(SectionType.BloomFilter)) : null;
    }

    /// <summary>Memory usage, excluding the mapped file.</summary>
    public long MemoryBytes => _labels.MemoryBytes;

    /// <inheritdoc/>
    public int SeriesCount => _rows.Count;

    /// <inheritdoc/>
    public uint SeriesLimit => (uint)_rows.Count;

    /// <inheritdoc/>
    public void CopyAll(PostingBuffer postings) => PostingSets.FillRun(0, postings.GetSpan(_rows.Count));

    /// <inheritdoc/>
    public IPairReader ReadPairs() => new BlockPairReader(this, _file, _labels, _symbols, _rows);

    /// <inheritdoc/>
    public LabelReader ReadLabels(byte[][]? names) => new BlockLabelReader(this, _file, names);

    /// <inheritdoc/>
    public void CopyLabels(uint series, IBufferWriter<byte> canonicalLabels)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(series, (uint)_rows.Count);
        SeriesRowReader reader = TakeReader();
        canonicalLabels.Write(reader.Read((int)series));
        ReturnReader(reader); // skipped on corruption: the reader's state is then invalid
    }

    /// <summary>Takes this CPU's cached row reader, or creates one.</summary>
    public SeriesRowReader TakeReader() => Interlocked.Exchange(ref IdleReader, null) ?? new SeriesRowReader(_rows, _labels, _symbols);

    /// <summary>Caches a row reader that is no longer used.</summary>
    public void ReturnReader(SeriesRowReader reader) => Volatile.Write(ref IdleReader, reader);

    /// <summary>Releases the cached row readers (up to 20 KiB per CPU) and the lookup cache (about as much). Both are recreated on demand.</summary>
    public void ReleaseReaders()
    {
        Array.Clear(_idleReaders);
        _pairCache = null;
    }

    /// <summary>Adds the series of a virtual shard.</summary>
    public void CopyVirtualShard(VirtualShard shard, PostingBuffer postings) =>
        new VirtualShards(_file.SectionOf(SectionType.VirtualShards)).Read(shard, Postings, _rows.Count, postings);

    /// <summary>Finds a pair by the index of its name and by its value.</summary>
    public bool TryFind(int label, ReadOnlySpan<byte> value, out uint pair)
    {
        pair = 0;
        if (_pairCache?.TryFind(label, value, out pair) == true)
        {
            return true;
        }

        if (_pairs?.MayContain(_labels.NameAt(label), value) == false || !TrySearch(label, value, out pair))
        {
            return false;
        }

        (_pairCache ??= new PairLookupCache()).Add(label, value, pair);
        return true;
    }

    // Looked up on each use, because a block under repair may lack this section.
    private Section Postings => _file.SectionOf(SectionType.Postings);

    private ref SeriesRowReader? IdleReader => ref _idleReaders[((Thread.GetCurrentProcessorId() * ReaderSpacing) + (ReaderSpacing / 2)) % _idleReaders.Length];

    private bool TrySearch(int label, ReadOnlySpan<byte> value, out uint pair)
    {
        uint symbol = _symbols.LowerBound(value, out bool exists);
        pair = exists ? _labels.LowerBound(label, symbol) : 0;
        return exists && pair < _labels.EndPairOf(label) && _labels.ValueSymbolOf(pair) == symbol;
    }
}

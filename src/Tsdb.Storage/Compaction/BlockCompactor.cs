using Tsdb.Codecs.Entropy;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Rewriting;
using Tsdb.Storage.Blocks.Writing;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Packing;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Rollups;

namespace Tsdb.Storage.Compaction;

/// <summary>
/// Compacts blocks into new blocks with sealed chunks, dropping masked samples. Works one time window at a time, in steps of a few series so that the caller
/// can pause. A first pass over a window trains the codebooks; a second writes the block. The outputs are complete and fsynced, but are live only once the
/// MANIFEST lists them.
/// </summary>
/// <remarks>Not thread-safe. Always dispose it, which deletes the blocks not taken with <see cref="TakeOutputs"/>.</remarks>
internal sealed class BlockCompactor : IDisposable
{
    private const int SeriesPerStep = 16; // a few milliseconds

    private readonly CompactionJob _job;
    private readonly Block[] _inputs; // a downloaded copy takes the place of a tiered one
    private readonly List<Block> _downloads = [];
    private readonly ISeriesMask?[] _masks; // of each input
    private readonly WindowRows?[] _windowRows; // of each input that has needed them so far
    private readonly SequenceNumber _deletionsThrough;
    private readonly BlockFiles _files;
    private readonly InputPages _pages;
    private readonly ColumnCutter _cutter = new();
    private readonly RollupRewriter? _rollups; // null unless samples are to be rolled up
    private readonly OpaqueRewriter _opaque;
    private readonly List<ChunkSlice> _chunks = [];
    private readonly List<Block> _outputs = [];
    private readonly Queue<PackJob> _packs = []; // in a second pass, after its series
    private PackedTables? _tables; // null before the first window
    private int _window;
    private RowMerge? _rows; // null before a pass
    private TrainingPlan? _plan; // in a first pass
    private TrainingSink? _training; // in a first pass
    private BlockWriter? _writer; // in a second pass
    private WritingSink? _writing; // in a second pass

    /// <summary>Prepares a compaction.</summary>
    /// <param name="job">The job.</param>
    /// <param name="inputs">The job's blocks in job order, or their substitutes in a repair. The caller holds references to them.</param>
    /// <param name="masks">The sample masks, captured once for the whole compaction.</param>
    /// <param name="deletionsThrough">The last deletion included in the masks.</param>
    /// <param name="files">Creates the output blocks.</param>
    public BlockCompactor(CompactionJob job, IReadOnlyList<Block> inputs, SampleMasks masks, SequenceNumber deletionsThrough, BlockFiles files)
    {
        _job = job;
        _inputs = [.. inputs];

        // The outputs do not inherit the deletions that came with a block, so these are applied even by a repair, which passes no masks.
        _masks = [.. inputs.Select(input => SampleMasks.Join(masks.Of(input), BlockDeletions.Of(input).Mask))];
        _windowRows = new WindowRows?[inputs.Count];
        _deletionsThrough = deletionsThrough;
        _files = files;
        _opaque = new OpaqueRewriter(files.SealsFieldValues);
        _pages = new InputPages(_inputs);
        _rollups = job.RollUp is { } plan ? new RollupRewriter(plan.ResolutionNs) : null;
    }

    /// <summary>In a repair, receives the corrupt chunks, which are omitted. If null, a corrupt chunk fails the compaction.</summary>
    public MissingChunks? Missing { private get; init; }

    /// <summary>For an extract, the virtual shards whose series are written; otherwise null. An extract of rollups has watermarks of 0.</summary>
    public ShardSet? Shards { private get; init; }

    /// <summary>Performs the next step; returns false when finished.</summary>
    /// <exception cref="Model.Errors.CorruptionException">An input is corrupt.</exception>
    /// <exception cref="Model.Errors.UnavailableException">A tiered input cannot be downloaded.</exception>
    public bool Advance(CancellationToken cancellationToken = default)
    {
        if (_window == _job.Windows.Count)
        {
            return false;
        }

        if (_rows is null && Array.FindIndex(_inputs, input => input.IsTiered) is >= 0 and int tiered)
        {
            _downloads.Add(_inputs[tiered] = _files.Download(_inputs[tiered], cancellationToken));
            return true;
        }

        if (_packs.TryPeek(out PackJob? pack))
        {
            WritePiece(pack);
            return true;
        }

        if (_rows is null)
        {
            _tables ??= FindTables(cancellationToken);
            BeginWindow();
        }

        for (int i = 0; i < SeriesPerStep; i++)
        {
            if (!_rows!.MoveNext())
            {
                FinishPass();
                break;
            }

            _pages.CountSeries();
            if (_job.RollUp?.Includes(_rows) == false || !IsInShards(_rows.Labels))
            {
                continue;
            }

            if (_writer is not null)
            {
                WriteSeries(_writer, _rows);
            }
            else if (_plan!.Includes(_rows.Labels))
            {
                WriteFloats(_rows, _training!);
            }
        }

        return true;
    }

    /// <summary>Performs all steps without pausing, and returns <see cref="TakeOutputs"/>.</summary>
    public IReadOnlyList<Block> Run(CancellationToken cancellationToken)
    {
        while (Advance(cancellationToken))
        {
            cancellationToken.ThrowIfCancellationRequested();
        }

        return TakeOutputs();
    }

    /// <summary>Returns the new blocks, opened, and transfers one reference to each to the caller.</summary>
    public IReadOnlyList<Block> TakeOutputs()
    {
        Block[] outputs = [.. _outputs];
        _outputs.Clear();
        return outputs;
    }

    /// <summary>Deletes the outputs that were not taken.</summary>
    public void Dispose()
    {
        _cutter.Dispose();
        _rollups?.Dispose();
        _writer?.Dispose();
        _outputs.Concat(_downloads).ToList().ForEach(block => block.Delete());
        _outputs.Clear();
        _downloads.Clear();
    }

    private TimeRange Window => _job.Windows[_window];

    // A rollup interval excludes its start time, which is the timestamp that its rollup is stored under.
    private TimeRange SampleRange => _rollups is null ? Window : new TimeRange(Window.MinTimeNs + 1, Window.MaxTimeNs + 1);

    private bool IsInShards(ReadOnlySpan<byte> row) => Shards is null
        || (_job.Inputs[0].RollupNs == 0
            ? ShardFilter.Includes(Shards, row)
            : RollupLabel.IsWatermark(row) || ShardFilter.Includes(Shards, RollupLabel.SeriesOf(row)));

    private PackedTables FindTables(CancellationToken cancellationToken)
    {
        var tables = new PackedTables(_inputs, _masks, Missing);
        if (_files.Packer is { } packer && _rollups is null && Shards is null && _job.Inputs[0].RollupNs == 0)
        {
            foreach (FieldPostings table in packer.FindTables())
            {
                tables.Consider(table, packer, cancellationToken);
            }
        }

        return tables;
    }

    private IEnumerable<IEnumerable<int>> RowsOf(int input)
    {
        Block block = _inputs[input];
        IEnumerable<IEnumerable<int>> runs = _tables!.OtherRowsOf(input);
        if (_rollups is not null)
        {
            return runs;
        }

        if (!WindowRows.Suits(block, _job.Windows))
        {
            return block.Meta.Range.Overlaps(Window) ? runs : [];
        }

        WindowRows rows = _windowRows[input] ??= new WindowRows(block, runs.SelectMany(run => run), _job.Windows);
        return runs.Select(run => rows.In(_window, run));
    }

    private void BeginWindow()
    {
        _rows = new RowMerge(_inputs, RowsOf);
        _plan = new TrainingPlan((double)_job.SampleCount / _job.Windows.Count);
        _training = new TrainingSink();
    }

    private void FinishPass()
    {
        if (_writer is null)
        {
            BeginWriting(_training!.Build());
        }
        else if (_tables!.All.Count == 0)
        {
            FinishWindow(_writer);
        }
        else
        {
            foreach ((TenantId tenant, RowSource[] sources) in _tables.All)
            {
                _packs.Enqueue(new PackJob(tenant, sources, Window, _files.Packer!.Options.GroupRows, _writer.BeginPacks()));
            }
        }
    }

    private void WritePiece(PackJob pack)
    {
        _pages.CountPiece();
        if (!pack.Advance())
        {
            _packs.Dequeue();
        }

        if (_packs.Count == 0)
        {
            FinishWindow(_writer!);
        }
    }

    private void BeginWriting(CodebookSet codebooks)
    {
        _training = null;
        _rows = new RowMerge(_inputs, RowsOf);
        SequenceNumber min = _job.Inputs.Min(input => input.MinSequence);
        SequenceNumber max = _job.Inputs.Max(input => input.MaxSequence);
        _writer = _files.Create(TenantId.Default, _job.Level, min, max, codebooks);
        _writer.DeletionsThrough = _deletionsThrough;
        _writer.Replaces = _job.RollUp is null ? [.. _job.Inputs.Select(input => input.Id)] : [];
        _writer.RollupNs = _job.RollUp?.ResolutionNs ?? _job.Inputs[0].RollupNs;
        _writer.RolledUp = _job.RolledUp;
        _writing = new WritingSink(_writer);
    }

    private void FinishWindow(BlockWriter writer)
    {
        _job.RollUp?.WriteWatermarks(_writing!, SampleRange, _job.Inputs.Max(input => input.MaxSequence));
        if (writer.SampleCount > 0)
        {
            _outputs.Add(_files.Publish(writer));
        }

        writer.Dispose();
        _writer = null;
        _rows = null;
        _window++;
    }

    private void WriteSeries(BlockWriter writer, RowMerge rows)
    {
        if (_rollups is null)
        {
            writer.BeginSeries(rows.Labels);
            WriteOpaque(writer, rows);
        }

        WriteFloats(rows, _writing!);
    }

    private void WriteOpaque(BlockWriter writer, RowMerge rows)
    {
        _chunks.Clear();
        foreach (int holder in rows.Holders)
        {
            int first = _chunks.Count;
            _inputs[holder].CollectOpaque(rows.RowIn(holder), Window, holder, _chunks, Missing);
            Hide(rows, holder, first);
        }

        _pages.Count(_chunks);
        _opaque.Write(_chunks, Window, writer);
    }

    private void WriteFloats(RowMerge rows, IColumnSink sink)
    {
        _chunks.Clear();
        foreach (int holder in rows.Holders)
        {
            int first = _chunks.Count;
            _inputs[holder].CollectChunks(rows.RowIn(holder), SampleRange, holder, _chunks, Missing);
            Hide(rows, holder, first);
        }

        _pages.Count(_chunks);
        if (_rollups is null)
        {
            bool isExtractedWatermark = Shards is not null && _job.Inputs[0].RollupNs > 0 && RollupLabel.IsWatermark(rows.Labels);
            _cutter.Write(_chunks, Window, isExtractedWatermark ? new ZeroingSink(sink) : sink);
        }
        else
        {
            _rollups.Write(rows.Labels, _chunks, SampleRange, sink);
        }
    }

    private void Hide(RowMerge rows, int holder, int first)
    {
        if (_masks[holder] is { } mask)
        {
            MaskedChunks.Hide(mask, rows.RowIn(holder), SampleRange, _chunks, first);
        }
    }

    // The sequence numbers of one engine mean nothing to another.
    private sealed class ZeroingSink(IColumnSink sink) : IColumnSink
    {
        public void BeginSeries(ReadOnlySpan<byte> canonicalLabels) => sink.BeginSeries(canonicalLabels);

        public void Add(ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values) => sink.Add(timestampsNs, new double[values.Length]);
    }
}

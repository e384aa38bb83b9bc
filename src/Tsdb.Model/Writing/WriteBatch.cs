using Tsdb.Model.Duplicates;
using Tsdb.Model.Histograms;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;

namespace Tsdb.Model.Writing;

/// <summary>The samples of one write request, as one set of columns per shard. Reusable; not thread-safe.</summary>
internal sealed class WriteBatch
{
    private readonly ShardColumns[] _shards;
    private RowOutcome? _outcome;

    /// <summary>Creates an empty batch for an engine with <paramref name="shardCount"/> shards.</summary>
    public WriteBatch(int shardCount)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(shardCount);
        _shards = new ShardColumns[shardCount];
        for (int shard = 0; shard < shardCount; shard++)
        {
            _shards[shard] = new ShardColumns();
        }
    }

    /// <summary>Samples added since the batch was last appended.</summary>
    public int Count { get; private set; }

    /// <summary>The columns by shard index. The engine consumes them and stores its WAL positions in them.</summary>
    public ReadOnlySpan<ShardColumns> Shards => _shards;

    /// <summary>The state of the request at an <see cref="IRoutingAppender"/>; null for any other appender.</summary>
    internal RoutedWrite? Routed { get; set; }

    /// <summary>What has become of the rows of <see cref="IAppender.AppendRows"/>.</summary>
    internal RowOutcome Outcome => _outcome ??= new RowOutcome();

    /// <summary>False while no row was compared.</summary>
    internal bool HasOutcome => _outcome is not null;

    /// <summary>True if the samples are copies from another shard group, which has received them from clients.</summary>
    internal bool IsMoved { get; set; }

    /// <summary>Adds one float sample.</summary>
    /// <param name="series">A handle from <see cref="IAppender.Resolve"/> of the appender this batch goes to.</param>
    /// <param name="timestampNs">Nanoseconds since the Unix epoch.</param>
    /// <param name="value">Any double; its bits are kept.</param>
    public void Add(SeriesHandle series, long timestampNs, double value)
    {
        _shards[series.Shard].Add(series.Series, timestampNs, value);
        Count++;
    }

    /// <summary>Adds samples that share a timestamp, such as the fields of a line. Much faster than adding them individually.</summary>
    /// <param name="series">Handles from <see cref="IAppender.Resolve"/> of the appender this batch goes to.</param>
    /// <param name="timestampNs">Nanoseconds since the Unix epoch.</param>
    /// <param name="values">The value of each series.</param>
    /// <exception cref="ArgumentException">The value and series counts differ.</exception>
    public void Add(ReadOnlySpan<SeriesHandle> series, long timestampNs, ReadOnlySpan<double> values)
    {
        if (series.Length != values.Length)
        {
            throw new ArgumentException("There must be one value for each series.", nameof(values));
        }

        for (int start = 0; start < series.Length;)
        {
            // All fields of a line go to one shard, so this is nearly always one run.
            ushort shard = series[start].Shard;
            int end = start + 1;
            while (end < series.Length && series[end].Shard == shard)
            {
                end++;
            }

            _shards[shard].Add(series[start..end], timestampNs, values[start..end]);
            start = end;
        }

        Count += series.Length;
    }

    /// <summary>Adds one histogram sample.</summary>
    /// <remarks>If a batch has both a float and a histogram for the same series and timestamp, the histogram takes precedence.</remarks>
    /// <param name="series">A handle from <see cref="IAppender.Resolve"/> of the appender this batch goes to.</param>
    /// <param name="timestampNs">Nanoseconds since the Unix epoch.</param>
    /// <param name="histogram">The histogram. It is encoded immediately and not retained.</param>
    /// <exception cref="ArgumentException">
    /// The counts do not match the spans, or the histogram is larger than <see cref="HistogramCodec.MaxLengthBytes"/>.
    /// </exception>
    public void AddHistogram(SeriesHandle series, long timestampNs, NativeHistogram histogram)
    {
        _shards[series.Shard].WithOpaque().Add(series.Series, timestampNs, histogram);
        CountOpaque(_shards[series.Shard]);
    }

    /// <summary>Adds one encoded histogram sample.</summary>
    /// <param name="series">A handle from <see cref="IAppender.Resolve"/> of the appender this batch goes to.</param>
    /// <param name="timestampNs">Nanoseconds since the Unix epoch.</param>
    /// <param name="encoded">The output of <see cref="HistogramCodec"/>; copied.</param>
    /// <exception cref="ArgumentException">It is empty or larger than <see cref="HistogramCodec.MaxLengthBytes"/>.</exception>
    public void AddHistogram(SeriesHandle series, long timestampNs, ReadOnlySpan<byte> encoded) => AddOpaque(series, timestampNs, encoded);

    /// <summary>Adds one sample to the opaque column, which holds histograms and the field values that a float cannot.</summary>
    /// <param name="series">A handle from <see cref="IAppender.Resolve"/> of the appender this batch goes to.</param>
    /// <param name="timestampNs">Nanoseconds since the Unix epoch.</param>
    /// <param name="encoded">An encoded histogram or, for a typed series, an <see cref="OpaqueValue"/>; copied.</param>
    /// <exception cref="ArgumentException">It is empty or larger than <see cref="OpaqueValue.MaxLengthBytes"/>.</exception>
    internal void AddOpaque(SeriesHandle series, long timestampNs, ReadOnlySpan<byte> encoded)
    {
        if (encoded.Length is 0 or > OpaqueValue.MaxLengthBytes)
        {
            throw new ArgumentException($"An encoded value must be 1 to {OpaqueValue.MaxLengthBytes} bytes, not {encoded.Length}.", nameof(encoded));
        }

        _shards[series.Shard].WithOpaque().Add(series.Series, timestampNs, encoded);
        CountOpaque(_shards[series.Shard]);
    }

    /// <summary>Adds a synthetic sample, such as a staleness marker, which is dropped if its series has a sample at that time.</summary>
    internal void AddIfAbsent(SeriesHandle series, long timestampNs, double value)
    {
        ShardColumns columns = _shards[series.Shard];
        columns.Synthetic.Add(new SyntheticSample(columns.Count, IsHistogram: false, series.Series.Value, timestampNs, FirstSampleNs: null));
        Add(series, timestampNs, value);
    }

    /// <summary>Adds a zero at the start time of a counter, which is dropped if the series has a stored sample at or after that time.</summary>
    /// <param name="series">The counter.</param>
    /// <param name="startNs">Its start time.</param>
    /// <param name="firstSampleNs">The time of the sample that came with it, which must not be in an earlier batch.</param>
    /// <param name="histogram">The zero as an encoded histogram; empty for a float.</param>
    internal void AddStartZero(SeriesHandle series, long startNs, long firstSampleNs, ReadOnlySpan<byte> histogram)
    {
        ShardColumns columns = _shards[series.Shard];
        int index = histogram.IsEmpty ? columns.Count : columns.WithOpaque().Count;
        if (histogram.IsEmpty)
        {
            Add(series, startNs, 0);
        }
        else
        {
            AddOpaque(series, startNs, histogram);
        }

        columns.Synthetic.Add(new SyntheticSample(index, !histogram.IsEmpty, series.Series.Value, startNs, firstSampleNs));
    }

    /// <summary>Empties the columns but keeps the pending WAL positions.</summary>
    public void ClearSamples()
    {
        foreach (ShardColumns shard in _shards)
        {
            shard.Clear();
        }

        Count = 0;
    }

    /// <summary>Empties the columns and releases those that have grown large.</summary>
    public void Trim()
    {
        ClearSamples();
        foreach (ShardColumns shard in _shards)
        {
            shard.Trim();
        }
    }

    /// <summary>Empties the batch and clears its pending WAL positions, for reuse by another request.</summary>
    public void Reset()
    {
        (Routed, _outcome) = (null, null);
        ClearSamples();
        foreach (ShardColumns shard in _shards)
        {
            shard.LogPosition = 0;
        }
    }

    private void CountOpaque(ShardColumns columns)
    {
        columns.FloatsBeforeOpaque.Add(columns.Count);
        Count++;
    }
}

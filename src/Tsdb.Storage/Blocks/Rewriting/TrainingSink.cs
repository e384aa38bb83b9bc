using Tsdb.Codecs.Columns;
using Tsdb.Codecs.Entropy;
using Tsdb.Storage.Blocks.Columns;

namespace Tsdb.Storage.Blocks.Rewriting;

/// <summary>Trains a block's codebooks on all or a sample of its columns. Not thread-safe.</summary>
internal sealed class TrainingSink : IColumnSink
{
    private readonly CodebookTrainer _trainer = new();
    private readonly HashSet<TimestampColumn> _seen = []; // shared timestamps are stored once, so train on them once

    /// <inheritdoc/>
    public void BeginSeries(ReadOnlySpan<byte> canonicalLabels)
    {
    }

    /// <inheritdoc/>
    public void Add(ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values)
    {
        _trainer.AddValues(values);
        if (_seen.Add(TimestampColumn.Of(timestampsNs)))
        {
            _trainer.AddTimestamps(timestampsNs);
        }
    }

    /// <summary>The codebooks for what was added.</summary>
    public CodebookSet Build() => _trainer.Build();
}

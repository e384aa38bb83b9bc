namespace Tsdb.Storage.Blocks.Rewriting;

/// <summary>Receives the columns of sealed chunks.</summary>
internal interface IColumnSink
{
    /// <summary>Starts the next series; its labels are borrowed for the call.</summary>
    void BeginSeries(ReadOnlySpan<byte> canonicalLabels);

    /// <summary>Adds the next chunk of a series: ascending timestamps and their values, both borrowed for the call.</summary>
    void Add(ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values);
}

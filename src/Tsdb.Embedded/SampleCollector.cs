using System.Runtime.InteropServices;
using Tsdb.Model.Errors;
using Tsdb.Model.Histograms;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;

namespace Tsdb.Embedded;

/// <summary>Collects the samples of one series at a time, reusing its buffers. Not thread-safe.</summary>
/// <param name="memory">Limits the size of a series.</param>
internal sealed class SampleCollector(MemoryBudget memory)
{
    // A sample takes 16 bytes, and up to 3 times that while the list grows and is copied.
    private readonly int _maxPlainSamples = (int)Math.Min(memory.QueryBytes / 64, 1 << 26);
    private readonly List<Sample> _samples = [];
    private long[] _timestampsNs = [];
    private double[] _values = [];

    /// <summary>Reads the float samples of a series, until it has a number. Takes time linear in the sample count, regardless of the number of runs.</summary>
    /// <returns>A caller-owned list, in time order. It is compressed if an array would be a large part of the memory.</returns>
    /// <exception cref="LimitExceededException">It does not fit even then.</exception>
    public IReadOnlyList<Sample> Collect(IColumnReader columns, int enough = int.MaxValue)
    {
        _samples.Clear();
        PackedSamples? packed = null;
        while (_samples.Count + (long)(packed?.Count ?? 0) < enough && columns.MoveNext())
        {
            if (columns.Current.Kind == SampleKind.Float)
            {
                ReadRun(columns);
            }

            if (_samples.Count >= _maxPlainSamples)
            {
                Pack(packed ??= new(), _samples.Count - (_samples.Count % PackedSamples.ChunkLength));
            }
        }

        if (packed is null)
        {
            return _samples.ToArray();
        }

        Pack(packed, _samples.Count);
        return packed;
    }

    /// <summary>Decodes the histograms of a series, at most a number.</summary>
    /// <returns>A caller-owned array, in time order.</returns>
    public static HistogramSample[] Collect(IHistogramReader histograms, int maxCount)
    {
        if (!histograms.MoveNext())
        {
            return [];
        }

        var samples = new List<HistogramSample>();
        do
        {
            samples.Add(new HistogramSample(histograms.TimestampNs, histograms.Read()));
        }
        while (samples.Count < maxCount && histograms.MoveNext());
        return [.. samples];
    }

    private void Pack(PackedSamples packed, int count)
    {
        packed.Add(CollectionsMarshal.AsSpan(_samples)[..count]);
        _samples.RemoveRange(0, count);
        if (packed.LengthBytes > memory.Bytes)
        {
            throw new LimitExceededException(
                $"A series must be read with {nameof(SelectedSeries.InParts)}: its first {packed.Count} samples take {packed.LengthBytes} bytes",
                memory.Bytes,
                "GCHeapHardLimit");
        }
    }

    private void ReadRun(IColumnReader columns)
    {
        int count = columns.Current.Count;
        if (_values.Length < count)
        {
            _timestampsNs = new long[count];
            _values = new double[count];
        }

        columns.Read(_timestampsNs, _values);
        int first = _samples.Count;
        CollectionsMarshal.SetCount(_samples, first + count); // the list grows by doubling
        Span<Sample> run = CollectionsMarshal.AsSpan(_samples)[first..];
        for (int i = 0; i < run.Length; i++)
        {
            run[i] = new Sample(_timestampsNs[i], _values[i]);
        }
    }
}

using System.Runtime.InteropServices;
using Tsdb.Model.Histograms;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;

namespace Tsdb.Embedded;

/// <summary>Collects the samples of one series at a time, reusing its buffers. Not thread-safe.</summary>
internal sealed class SampleCollector
{
    private readonly List<Sample> _samples = [];
    private long[] _timestampsNs = [];
    private double[] _values = [];

    /// <summary>Reads the float samples of a series, until it has a number. Takes time linear in the sample count, regardless of the number of runs.</summary>
    /// <returns>A caller-owned array, in time order.</returns>
    public Sample[] Collect(IColumnReader columns, int enough = int.MaxValue)
    {
        _samples.Clear();
        while (_samples.Count < enough && columns.MoveNext())
        {
            if (columns.Current.Kind == SampleKind.Float)
            {
                ReadRun(columns);
            }
        }

        return [.. _samples];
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

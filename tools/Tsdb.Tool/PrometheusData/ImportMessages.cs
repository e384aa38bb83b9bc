using Tsdb.Ingest.Protobuf;
using Tsdb.Model.Labels;

namespace Tsdb.Tool.PrometheusData;

/// <summary>Converts the series of a Prometheus data directory to remote-write 1.0 messages. Not thread-safe.</summary>
/// <param name="samplesPerMessage">The number of samples in a full message.</param>
internal sealed class ImportMessages(int samplesPerMessage)
{
    private readonly ProtobufWriter _message = new();
    private readonly ProtobufWriter _series = new();
    private readonly ProtobufWriter _field = new();
    private readonly ProtobufWriter _scratch = new();
    private int _count; // the samples in _message

    /// <summary>Counts and checksum of what was put into messages so far.</summary>
    public ImportTally Tally { get; } = new();

    /// <summary>Adds a series while the result is enumerated, and returns the messages that become full.</summary>
    public IEnumerable<(byte[] Message, long Samples)> Add(LabelSet labels, ReadOnlyMemory<SampleSeries.Entry> samples)
    {
        Tally.BeginSeries(labels.Canonical);
        while (!samples.IsEmpty)
        {
            int taken = Math.Min(samplesPerMessage - _count, samples.Length);
            AddSeries(labels.Canonical, samples.Span[..taken]);
            _count += taken;
            samples = samples[taken..];
            if (_count == samplesPerMessage)
            {
                yield return Take();
            }
        }
    }

    /// <summary>Returns the current message, which may have no samples, and starts another.</summary>
    public (byte[] Message, long Samples) Take()
    {
        (byte[], long) taken = (_message.Written.ToArray(), _count);
        _message.Clear();
        _count = 0;
        return taken;
    }

    private void AddSeries(ReadOnlySpan<byte> labels, ReadOnlySpan<SampleSeries.Entry> samples)
    {
        _series.Clear();
        while (!labels.IsEmpty)
        {
            LabelView label = CanonicalLabels.TakeFirst(ref labels);
            _field.Clear();
            _field.Bytes(1, label.Name);
            _field.Bytes(2, label.Value);
            _series.Bytes(1, _field.Written);
        }

        foreach (SampleSeries.Entry sample in samples)
        {
            Tally.Add(sample.TimeMs, sample.Value, sample.Histogram);
            _field.Clear();
            if (sample.Histogram is { } histogram)
            {
                HistogramFields.Write(_field, histogram, sample.TimeMs, _scratch);
                _series.Bytes(4, _field.Written);
            }
            else
            {
                _field.Double(1, sample.Value);
                _field.Integer(2, (ulong)sample.TimeMs);
                _series.Bytes(2, _field.Written);
            }
        }

        _message.Bytes(1, _series.Written);
    }
}

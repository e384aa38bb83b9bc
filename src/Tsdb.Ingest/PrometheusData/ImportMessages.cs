using System.ComponentModel;
using Tsdb.Ingest.Protobuf;
using Tsdb.Model.Labels;

namespace Tsdb.Ingest.PrometheusData;

/// <summary>Converts the series of a Prometheus data directory to remote-write 1.0 messages. Not thread-safe.</summary>
/// <param name="folder">The data directory; owned by the caller.</param>
/// <param name="samplesPerMessage">The approximate number of samples per message.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ImportMessages(PrometheusFolder folder, int samplesPerMessage)
{
    private readonly ProtobufWriter _message = new();
    private readonly ProtobufWriter _series = new();
    private readonly ProtobufWriter _field = new();
    private readonly ProtobufWriter _scratch = new();
    private int _position; // within the current series
    private bool _isInSeries;

    /// <summary>Counts and checksum of what was put into messages so far.</summary>
    public ImportTally Tally { get; } = new();

    /// <summary>Builds the next message; returns null after the last series.</summary>
    public byte[]? Next()
    {
        _message.Clear();
        int count = 0;
        while (count < samplesPerMessage)
        {
            if (!_isInSeries)
            {
                if (!folder.MoveNext())
                {
                    break;
                }

                _isInSeries = true;
                _position = 0;
                Tally.BeginSeries(folder.Labels.Span);
            }

            int taken = Math.Min(samplesPerMessage - count, folder.Samples.Count - _position);
            AddSeries(folder.Samples.Entries.Slice(_position, taken));
            count += taken;
            _position += taken;
            _isInSeries = _position < folder.Samples.Count;
        }

        return count == 0 ? null : _message.Written.ToArray();
    }

    private void AddSeries(ReadOnlySpan<SampleSeries.Entry> samples)
    {
        _series.Clear();
        ReadOnlySpan<byte> labels = folder.Labels.Span;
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

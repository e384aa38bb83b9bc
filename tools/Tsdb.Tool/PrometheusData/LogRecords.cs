using Tsdb.Model.Histograms;

namespace Tsdb.Tool.PrometheusData;

/// <summary>
/// Decodes WAL and WBL records into the head: series, samples, histograms and tombstones. Start timestamps, exemplars, metadata and markers are ignored. Not
/// thread-safe.
/// </summary>
/// <param name="head">Receives the decoded data.</param>
internal sealed class LogRecords(HeadSamples head)
{
    private const byte ExplicitStart = 2; // 0: no start timestamp, 1: that of the sample before

    private readonly LabelBytes _labels = new();

    private enum RecordType : byte
    {
        Series = 1,
        Samples = 2,
        Tombstones = 3,
        Exemplars = 4,
        MappedChunks = 5,
        Metadata = 6,
        Histograms = 7,
        FloatHistograms = 8,
        CustomHistograms = 9,
        CustomFloatHistograms = 10,
        SamplesWithStart = 11,
        HistogramsWithStart = 12,
        FloatHistogramsWithStart = 13,
        EarliestTime = 14,
    }

    /// <summary>Decodes a record; returns an error message, or null on success. Data before the error is kept.</summary>
    /// <exception cref="Model.Errors.DataFolderException">The type is not supported.</exception>
    public string? Take(ReadOnlySpan<byte> record, bool isOutOfOrder, string path, long offsetBytes)
    {
        var reader = new FieldReader(record);
        var type = (RecordType)reader.Byte();
        switch (type)
        {
            case RecordType.Series:
                return TakeSeries(ref reader);
            case RecordType.Tombstones:
                TakeTombstones(ref reader);
                break;
            case RecordType.Samples or RecordType.Histograms or RecordType.CustomHistograms or RecordType.FloatHistograms or RecordType.CustomFloatHistograms:
                TakeSamples(ref reader, type, isOutOfOrder);
                break;
            case RecordType.SamplesWithStart or RecordType.HistogramsWithStart or RecordType.FloatHistogramsWithStart:
                TakeSamplesWithStart(ref reader, type, isOutOfOrder);
                break;
            case RecordType.Exemplars or RecordType.MappedChunks or RecordType.Metadata or RecordType.EarliestTime:
                return null;
            default:
                return record.IsEmpty ? "empty record" : throw NewerFormat.Error(path, offsetBytes, $"a WAL record of type {(byte)type}");
        }

        return reader.IsBad ? $"malformed record of type {(byte)type}" : null;
    }

    private string? TakeSeries(ref FieldReader reader)
    {
        while (reader.Left > 0)
        {
            ulong reference = reader.U64();
            int count = reader.Count(2);
            _labels.Clear();
            for (int i = 0; i < count; i++)
            {
                ReadOnlySpan<byte> name = reader.Text();
                _labels.Add(name, reader.Text());
            }

            if (reader.IsBad || _labels.Build() is not { } labels)
            {
                return "malformed series labels";
            }

            head.Series(reference).Labels = labels;
        }

        return null;
    }

    private void TakeTombstones(ref FieldReader reader)
    {
        while (reader.Left > 0)
        {
            ulong reference = reader.U64();
            var interval = new DeletedInterval(reader.Varint(), reader.Varint());
            if (!reader.IsBad && interval.LastMs >= head.EarliestMs)
            {
                head.Series(reference).Deleted.Add(interval);
            }
        }
    }

    private void TakeSamples(ref FieldReader reader, RecordType type, bool isOutOfOrder)
    {
        ulong firstReference = reader.Left > 0 ? reader.U64() : 0;
        long firstMs = reader.Left > 0 ? (long)reader.U64() : 0;
        while (reader.Left > 0)
        {
            ulong reference = unchecked(firstReference + (ulong)reader.Varint());
            long timeMs = unchecked(firstMs + reader.Varint());
            TakeOne(ref reader, type, reference, timeMs, isOutOfOrder);
        }
    }

    // References are deltas from the previous sample; timestamps are deltas from the first.
    private void TakeSamplesWithStart(ref FieldReader reader, RecordType type, bool isOutOfOrder)
    {
        ulong reference = 0;
        long firstMs = 0;
        for (int i = 0; reader.Left > 0; i++)
        {
            reference = unchecked(reference + (ulong)reader.Varint());
            long timeMs = unchecked(firstMs + reader.Varint());
            if (i == 0)
            {
                firstMs = timeMs;
                reader.Varint();
            }
            else if (reader.Byte() >= ExplicitStart)
            {
                reader.Varint();
            }

            TakeOne(ref reader, type, reference, timeMs, isOutOfOrder);
        }
    }

    private void TakeOne(ref FieldReader reader, RecordType type, ulong reference, long timeMs, bool isOutOfOrder)
    {
        double value = 0;
        NativeHistogram? histogram = null;
        if (type is RecordType.Samples or RecordType.SamplesWithStart)
        {
            value = reader.Double();
        }
        else
        {
            bool isFloat = type is RecordType.FloatHistograms or RecordType.CustomFloatHistograms or RecordType.FloatHistogramsWithStart;
            histogram = LoggedHistogram.Read(ref reader, isFloat);
        }

        if (!reader.IsBad && (histogram is null || LoggedHistogram.IsValid(histogram)))
        {
            head.AddLogged(reference, timeMs, value, histogram, isOutOfOrder);
        }
    }
}

using System.IO.Compression;
using Parquet;
using Parquet.Schema;
using Tsdb.Import.Columnar;
using Tsdb.Import.JsonLines;
using Tsdb.Model.Labels;

namespace Tsdb.Tool.Columnar;

/// <summary>Writes samples with the <see cref="ExportSchema"/>, holding one row group in memory. Used by one caller.</summary>
internal sealed class ParquetSampleWriter
{
    private const int MaxRows = 128 << 10;
    private const long MaxTextBytes = 24 << 20; // of labels and histograms in a row group
    private const int EntryBytes = 48; // the memory of a label in a row, besides its text

    private readonly DataField _metric = new DataField<string>(ExportSchema.Metric);
    private readonly DataField _key = new DataField<string>("key", nullable: false);
    private readonly DataField _label = new DataField<string>("value");
    private readonly DataField _value = new DataField<double?>(ExportSchema.Value);
    private readonly DataField _histogram = new DataField<string>(ExportSchema.Histogram);
    private readonly DataField? _typed;

    // Parquet.Net maps timestamps to DateTime, which has no nanoseconds. The file declares a timestamp, and its integers are written through this field.
    private readonly DataField _time = new ParquetSchema(new DataField<long>(ExportSchema.Time)).DataFields[0];

    private readonly List<long> _timesNs = [];
    private readonly List<string?> _metrics = [];
    private readonly List<double?> _values = [];
    private readonly List<string?> _histograms = [];
    private readonly List<string?> _typedLines = [];
    private readonly List<KeyValuePair<string, string>[]> _labels = [];
    private readonly Stream _file;
    private ParquetWriter _writer = null!; // set by CreateAsync; disposed only when complete, because that writes the footer
    private (string? Metric, KeyValuePair<string, string>[] Labels, long Bytes) _series = (null, [], 0);
    private long _textBytes;

    private ParquetSampleWriter(Stream file, bool hasTyped) => (_file, _typed) = (file, hasTyped ? new DataField<string>(TypedLine.Column) : null);

    /// <summary>Whether <see cref="FlushAsync"/> is due.</summary>
    public bool IsFull => _timesNs.Count >= MaxRows || _textBytes >= MaxTextBytes;

    /// <summary>Starts a file.</summary>
    /// <param name="file">Empty, readable and seekable; owned by the caller.</param>
    /// <param name="hasTyped">True to add the column of strings and wide integers.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public static async Task<ParquetSampleWriter> CreateAsync(Stream file, bool hasTyped, CancellationToken cancellationToken)
    {
        var samples = new ParquetSampleWriter(file, hasTyped);

        // Without a zone: DuckDB truncates timestamps with a zone to microseconds.
        var time = new DateTimeDataField(ExportSchema.Time, DateTimeFormat.Timestamp, isAdjustedToUTC: false, DateTimeTimeUnit.Nanos);
        Field[] fields = [time, samples._metric, new MapField(ExportSchema.Labels, samples._key, samples._label), samples._value, samples._histogram];
        var schema = new ParquetSchema(samples._typed is null ? fields : [.. fields, samples._typed]);
        var options = new ParquetOptions { CompressionMethod = CompressionMethod.Zstd, CompressionLevel = CompressionLevel.Fastest };
        foreach (DataField text in (DataField[])[samples._metric, samples._key, samples._label])
        {
            options.ColumnEncodingHints[text.Path.ToString()] = EncodingHint.Dictionary;
        }

        // This encoding also has no minimum and maximum, which a NaN would make wrong for readers that skip row groups by them.
        options.ColumnEncodingHints[samples._value.Path.ToString()] = EncodingHint.ByteSplitStream;
        samples._writer = await ParquetWriter.CreateAsync(schema, file, options, cancellationToken: cancellationToken);
        return samples;
    }

    /// <summary>Sets the series of the following samples.</summary>
    public void BeginSeries(Dictionary<string, string> labels)
    {
        labels.Remove(LabelNames.MetricName, out string? metric);
        _series = (metric, [.. labels], labels.Sum(label => EntryBytes + (long)label.Key.Length + label.Value.Length));
    }

    /// <summary>Adds a sample, which has a value, a histogram or a typed line.</summary>
    public void Add(long timestampNs, double? value, string? histogram, string? typed = null)
    {
        _timesNs.Add(timestampNs);
        _metrics.Add(_series.Metric);
        _labels.Add(_series.Labels);
        _values.Add(value);
        _histograms.Add(histogram);
        _typedLines.Add(typed);
        _textBytes += _series.Bytes + (sizeof(char) * ((histogram ?? typed)?.Length ?? 0));
    }

    /// <summary>Writes the added samples as a row group.</summary>
    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        if (_timesNs.Count == 0)
        {
            return;
        }

        using (ParquetRowGroupWriter group = _writer.CreateRowGroup())
        {
            await group.WriteAsync(_time, new ReadOnlyMemory<long>([.. _timesNs]), cancellationToken: cancellationToken);
            await group.WriteAsync(_metric, _metrics);
            await WriteLabelsAsync(group, _key, label => label.Key, cancellationToken);
            await WriteLabelsAsync(group, _label, label => label.Value, cancellationToken);
            await group.WriteAsync(_value, new ReadOnlyMemory<double?>([.. _values]), cancellationToken: cancellationToken);
            await group.WriteAsync(_histogram, _histograms);
            await (_typed is null ? Task.CompletedTask : group.WriteAsync(_typed, _typedLines));
        }

        _timesNs.Clear();
        _metrics.Clear();
        _labels.Clear();
        _values.Clear();
        _histograms.Clear();
        _typedLines.Clear();
        _textBytes = 0;
    }

    /// <summary>Writes the remaining samples and the footer, without which no program reads the file.</summary>
    public async Task CompleteAsync(CancellationToken cancellationToken)
    {
        await FlushAsync(cancellationToken);
        string checksum = await DataChecksum.ComputeAsync(_file, _file.Length, cancellationToken);
        _writer.CustomMetadata = new Dictionary<string, string> { [ParquetFooter.ChecksumKey] = checksum };
        await _writer.DisposeAsync();
    }

    private Task WriteLabelsAsync(
        ParquetRowGroupWriter group, DataField field, Func<KeyValuePair<string, string>, string> textOf, CancellationToken cancellationToken)
    {
        var texts = new ReadOnlyMemory<char>[_labels.Sum(labels => labels.Length)];
        int[] definitions = new int[_labels.Sum(labels => Math.Max(1, labels.Length))];
        int[] repetitions = new int[definitions.Length];
        (int text, int level) = (0, 0);
        foreach (KeyValuePair<string, string>[] labels in _labels)
        {
            if (labels.Length == 0)
            {
                definitions[level++] = 1; // the map exists, but is empty
            }

            for (int i = 0; i < labels.Length; i++, level++)
            {
                texts[text++] = textOf(labels[i]).AsMemory();
                (definitions[level], repetitions[level]) = (field.MaxDefinitionLevel, Math.Min(i, 1));
            }
        }

        return group.WriteAllPartsAsync<ReadOnlyMemory<char>>(field, texts, definitions, repetitions, cancellationToken);
    }
}

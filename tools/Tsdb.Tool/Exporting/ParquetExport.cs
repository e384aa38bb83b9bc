using System.Buffers;
using System.IO.Pipelines;
using System.Text.Json;
using Tsdb.Import.JsonLines;
using Tsdb.Model.Time;
using Tsdb.Tool.Columnar;

namespace Tsdb.Tool.Exporting;

/// <summary>Converts the server's lossless export to a Parquet file as it arrives. Used once; <see cref="Samples"/> may be read concurrently.</summary>
/// <param name="client">The server.</param>
/// <param name="request">What to export.</param>
/// <param name="file">The file. It is replaced only by a complete export.</param>
internal sealed class ParquetExport(HttpClient client, ExportRequest request, FileInfo file)
{
    private readonly JsonArrays _arrays = new();
    private readonly List<string> _histograms = [];
    private readonly List<(Dictionary<string, string> Labels, string Line)> _schema = []; // waits for a time
    private long? _typedTimeNs; // if the line has a typed value
    private bool _isSchema;
    private long _samples;

    /// <summary>Samples received.</summary>
    public long Samples => Interlocked.Read(ref _samples);

    /// <summary>Exports everything.</summary>
    /// <exception cref="IOException">A network or disk error.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var download = new ExportDownload(client, file);
        using HttpResponseMessage response = await download.PostAsync(
            "api/v1/export", [.. request.Parameters([]), new("lossless", "true"), new("typed", request.HasTyped ? "true" : "")], cancellationToken);
        try
        {
            await using (FileStream output = download.Part.Create())
            {
                ParquetSampleWriter writer = await ParquetSampleWriter.CreateAsync(output, request.HasTyped, cancellationToken);
                await CopyAsync(await response.Content.ReadAsStreamAsync(cancellationToken), writer, cancellationToken);
                await writer.CompleteAsync(cancellationToken);
                output.Flush(flushToDisk: true);
            }

            download.Complete();
        }
        finally
        {
            download.Part.Delete(); // it cannot be resumed
        }
    }

    private async Task CopyAsync(Stream body, ParquetSampleWriter writer, CancellationToken cancellationToken)
    {
        PipeReader lines = PipeReader.Create(body, new StreamPipeReaderOptions(bufferSize: 1 << 20));
        for (bool isAtEnd = false; !isAtEnd;)
        {
            ReadResult read = await lines.ReadAsync(cancellationToken);
            ReadOnlySequence<byte> rest = read.Buffer;
            while (rest.PositionOf((byte)'\n') is { } end)
            {
                ReadOnlySequence<byte> line = rest.Slice(0, end);
                Dictionary<string, string> labels = Parse(line.IsSingleSegment ? line.FirstSpan : line.ToArray());
                rest = rest.Slice(rest.GetPosition(1, end));
                if (_isSchema)
                {
                    _schema.Add((labels, System.Text.Encoding.UTF8.GetString(line.ToArray())));
                    continue;
                }

                AddSchema(writer);
                writer.BeginSeries(labels);
                if (_typedTimeNs is { } timeNs)
                {
                    writer.Add(timeNs, value: null, histogram: null, System.Text.Encoding.UTF8.GetString(line.ToArray()));
                    await (writer.IsFull ? writer.FlushAsync(cancellationToken) : Task.CompletedTask);
                }

                for (int i = 0; i < _arrays.Timestamps.Length; i++)
                {
                    Add(writer, i);
                    if (writer.IsFull)
                    {
                        await writer.FlushAsync(cancellationToken);
                    }
                }

                Interlocked.Add(ref _samples, _arrays.Timestamps.Length);
            }

            isAtEnd = read.IsCompleted;
            Expect(!isAtEnd || rest.IsEmpty);
            lines.AdvanceTo(rest.Start, rest.End);
        }

        await lines.CompleteAsync();
    }

    // Every row needs a time. That of the first value leaves min(time) and max(time) of the file as they are.
    private void AddSchema(ParquetSampleWriter writer)
    {
        foreach ((Dictionary<string, string> labels, string line) in _schema)
        {
            writer.BeginSeries(labels);
            writer.Add(_typedTimeNs ?? TimestampNsAt(0), value: null, histogram: null, line);
        }

        _schema.Clear();
    }

    private void Add(ParquetSampleWriter writer, int index)
    {
        double? value = _histograms.Count == 0 ? _arrays.Values[index] : null;
        writer.Add(TimestampNsAt(index), value, value is null ? _histograms[index] : null);
    }

    private long TimestampNsAt(int index) =>
        unchecked((_arrays.Timestamps[index] * Timestamps.NsPerMillisecond) + (_arrays.Nanos.IsEmpty ? 0 : _arrays.Nanos[index]));

    // Returns the labels, and leaves the samples in the fields.
    private Dictionary<string, string> Parse(ReadOnlySpan<byte> line)
    {
        _arrays.Clear();
        _histograms.Clear();
        ReadOnlySpan<byte> typed = [];
        ReadOnlySpan<byte> schema = [];
        ReadOnlySpan<byte> metric = [];
        var cursor = new JsonCursor(line);
        Expect(cursor.TryTake((byte)'{'));
        do
        {
            Expect(cursor.TryTakeString(out ReadOnlySpan<byte> name) && cursor.TryTake((byte)':'));
            Expect(name.SequenceEqual("metric"u8) ? cursor.TryTakeValue(out metric)
                : name.SequenceEqual("values"u8) ? _arrays.TryTakeValues(ref cursor)
                : name.SequenceEqual("timestamps"u8) ? _arrays.TryTakeTimestamps(ref cursor)
                : name.SequenceEqual("nanos"u8) ? _arrays.TryTakeNanos(ref cursor)
                : name.SequenceEqual("histograms"u8) ? TryTakeHistograms(ref cursor)
                : name.SequenceEqual("typed"u8) ? cursor.TryTakeValue(out typed)
                : name.SequenceEqual("schema"u8) ? cursor.TryTakeValue(out schema)
                : cursor.TrySkipValue()); // the precision of an export is always milliseconds
        }
        while (cursor.TryTake((byte)','));
        Expect(_arrays.Values.Length + _histograms.Count == _arrays.Timestamps.Length);
        _isSchema = !schema.IsEmpty;
        _typedTimeNs = typed.IsEmpty ? null : JsonElement.Parse(typed).GetProperty("time").GetInt64();
        return JsonSerializer.Deserialize<Dictionary<string, string>>(metric)!;
    }

    private bool TryTakeHistograms(scoped ref JsonCursor cursor)
    {
        for (bool hasMore = cursor.TryTake((byte)'['); hasMore && cursor.TryTakeValue(out ReadOnlySpan<byte> text); hasMore = cursor.TryTake((byte)','))
        {
            _histograms.Add(System.Text.Encoding.UTF8.GetString(text));
        }

        return cursor.TryTake((byte)']');
    }

    private static void Expect(bool isValid)
    {
        if (!isValid)
        {
            throw new IOException("The server's response is truncated or is not an export of JSON lines.");
        }
    }
}

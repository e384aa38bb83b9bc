using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Time;

namespace Tsdb.Ingest.Importing.Lines;

/// <summary>Writes line protocol to the database that the request names, which it creates if necessary.</summary>
internal delegate ValueTask<WriteReport> PointWriter(PipeReader lines, LineProtocolRequest request, CancellationToken cancellationToken);

/// <summary>Passes the typed points of one import to the line protocol writer, in order, and reports errors by the lines of the import.</summary>
internal sealed class PointBuffer(PointWriter writer, ImportRequest request, int maxErrors)
{
    private const int BatchBytes = 1 << 20;

    private readonly ArrayBufferWriter<byte> _text = new();
    private readonly List<long> _sourceLines = []; // for each line of _text
    private WriteReport _report = new();

    /// <summary>Never true if duplicates are kept, since they are found only within one write.</summary>
    public bool IsFull => !request.KeepsDuplicates && _text.WrittenCount >= BatchBytes;

    public void Add(string point, long sourceLine)
    {
        int capacity = _text.Capacity;
        Encoding.UTF8.GetBytes(point, _text);
        _text.Write("\n"u8);
        _sourceLines.AddRange(Enumerable.Repeat(sourceLine, point.AsSpan().Count('\n') + 1));
        if (_text.Capacity > capacity)
        {
            request.ReserveMemory?.Invoke(_text.Capacity - capacity);
        }
    }

    public async ValueTask FlushAsync(CancellationToken cancellationToken)
    {
        if (_text.WrittenCount == 0)
        {
            return;
        }

        var write = new LineProtocolRequest
        {
            ReceivedNs = long.CreateSaturating((Int128)request.TimestampMs * Timestamps.NsPerMillisecond),
            DatabaseLabel = request.Database,
            RetentionPolicy = request.RetentionPolicy,
            Durability = request.Durability,
            KeepsDuplicates = request.KeepsDuplicates,
            ReserveMemory = request.ReserveMemory,
        };
        WriteReport part = await writer(PipeReader.Create(new ReadOnlySequence<byte>(_text.WrittenMemory)), write, cancellationToken).ConfigureAwait(false);
        _report = Plus(part with { Errors = [.. part.Errors.Select(error => error with { Line = _sourceLines.ElementAtOrDefault((int)error.Line - 1) })] });
        _text.ResetWrittenCount();
        _sourceLines.Clear();
    }

    /// <summary>Returns the sum of a report and that of the flushed points.</summary>
    public WriteReport Plus(WriteReport other) => new()
    {
        WrittenSamples = _report.WrittenSamples + other.WrittenSamples,
        WrittenStrings = _report.WrittenStrings + other.WrittenStrings,
        WrittenLines = _report.WrittenLines + other.WrittenLines,
        RefusedLines = _report.RefusedLines + other.RefusedLines,
        RefusedSeries = _report.RefusedSeries + other.RefusedSeries,
        SkippedStringFields = _report.SkippedStringFields + other.SkippedStringFields,
        RoundedIntegers = _report.RoundedIntegers + other.RoundedIntegers,
        Errors = [.. _report.Errors.Concat(other.Errors).OrderBy(error => error.Line).Take(maxErrors)],
    };
}

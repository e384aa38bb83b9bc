using System.Buffers;
using System.IO.Pipelines;
using Tsdb.Model.Schema;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Lines of a request that the writer of another format stores. Errors are reported by the lines of the request. Not thread-safe.</summary>
/// <param name="write">Writes lines to a database.</param>
/// <param name="maxErrors">The most errors of a report.</param>
/// <param name="reserveMemory">Called with the number of bytes by which the buffer grows; null for no budget.</param>
internal sealed class DivertedLines(
    Func<PipeReader, ResolvedDatabase?, CancellationToken, ValueTask<WriteReport>> write, int maxErrors, Action<long>? reserveMemory)
{
    private const int BatchBytes = 1 << 20;

    private readonly ArrayBufferWriter<byte> _text = new();
    private readonly List<(ResolvedDatabase? Database, int Start, List<long> SourceLines)> _runs = [];
    private WriteReport _report = new();

    public bool IsFull => _text.WrittenCount >= BatchBytes;

    public long ValuesWritten => _report.WrittenSamples + _report.WrittenStrings;

    /// <summary>Adds a line, without its line feed. Without a database, it goes to that of the request.</summary>
    public void Add(ReadOnlySpan<byte> line, long sourceLine, ResolvedDatabase? database = null)
    {
        if (_runs.Count == 0 || _runs[^1].Database != database)
        {
            _runs.Add((database, _text.WrittenCount, []));
        }

        int capacity = _text.Capacity;
        _text.Write(line);
        _text.Write("\n"u8);
        _runs[^1].SourceLines.AddRange(Enumerable.Repeat(sourceLine, line.Count((byte)'\n') + 1));
        if (_text.Capacity > capacity)
        {
            reserveMemory?.Invoke(_text.Capacity - capacity);
        }
    }

    /// <summary>Writes whole lines at once, given the source of each.</summary>
    public async Task WriteAsync(ReadOnlyMemory<byte> lines, List<long> sourceLines, ResolvedDatabase? database, CancellationToken cancellationToken)
    {
        WriteReport part = await write(PipeReader.Create(new ReadOnlySequence<byte>(lines)), database, cancellationToken).ConfigureAwait(false);
        _report = Plus(part with { Errors = [.. part.Errors.Select(error => error with { Line = sourceLines.ElementAtOrDefault((int)error.Line - 1) })] });
    }

    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        for (int i = 0; i < _runs.Count; i++)
        {
            (ResolvedDatabase? database, int start, List<long> sourceLines) = _runs[i];
            ReadOnlyMemory<byte> lines = _text.WrittenMemory[start..(i + 1 < _runs.Count ? _runs[i + 1].Start : _text.WrittenCount)];
            await WriteAsync(lines, sourceLines, database, cancellationToken).ConfigureAwait(false);
        }

        _text.ResetWrittenCount();
        _runs.Clear();
    }

    /// <summary>Returns the sum of a report and that of the flushed lines.</summary>
    public WriteReport Plus(WriteReport other) => other with
    {
        WrittenSamples = _report.WrittenSamples + other.WrittenSamples,
        WrittenStrings = _report.WrittenStrings + other.WrittenStrings,
        WrittenLines = _report.WrittenLines + other.WrittenLines,
        RefusedLines = _report.RefusedLines + other.RefusedLines,
        RefusedSeries = _report.RefusedSeries + other.RefusedSeries,
        SkippedStringFields = _report.SkippedStringFields + other.SkippedStringFields,
        DuplicateLines = _report.DuplicateLines + other.DuplicateLines,
        MovedRows = _report.MovedRows + other.MovedRows,
        DifferentValues = _report.DifferentValues + other.DifferentValues,
        RoundedIntegers = _report.RoundedIntegers + other.RoundedIntegers,
        Errors = _report.Errors.Count == 0 ? other.Errors : [.. _report.Errors.Concat(other.Errors).OrderBy(error => error.Line).Take(maxErrors)],
    };
}

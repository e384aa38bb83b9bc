using Tsdb.Import.Lines;
using Tsdb.Ingest;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Duplicates;

namespace Tsdb.Import;

/// <summary>The state of one request that imports text: accepts it piece by piece and passes it to a reader line by line. Not thread-safe.</summary>
/// <param name="sink">Receives the samples.</param>
/// <param name="reader">Reads the format's lines into it.</param>
/// <param name="results">Records the outcome of each line.</param>
internal sealed class ImportSession(SampleSink sink, ILineReader reader, LineResults results)
{
    /// <summary>The maximum line length, enough for 1 million samples.</summary>
    public const int MaxLineBytes = 32 << 20;

    private readonly LineSplitter _cutter = new(MaxLineBytes);
    private bool _awaitsStart; // the next line may have the start time of the last sample, and both must be in one batch

    public SampleSink Sink => sink;

    /// <summary>The longest line that the session has read.</summary>
    public int LongestLineBytes { get; private set; }

    /// <summary>Starts a request.</summary>
    /// <exception cref="MalformedMessageException">The sample shows that the text cannot be read.</exception>
    public void Begin(ImportRequest request, WriteTarget target, TextSample sample)
    {
        sink.Begin(target);
        sink.Follow(request.Duplicates, request.ReserveMemory);
        _cutter.ReserveMemory = request.ReserveMemory;
        results.Begin(sample);
        reader.Begin(request);
        reader.Inspect(sample);
        reader.Unit.FallBackTo(request.DefaultPrecision);
    }

    /// <summary>Consumes the next part of the body.</summary>
    public void Feed(ReadOnlySpan<byte> piece)
    {
        sink.Tally.BytesRead += piece.Length;
        while (_cutter.TryCut(ref piece, out ReadOnlySpan<byte> line))
        {
            Take(line);
        }
    }

    /// <summary>Consumes the last line and appends all remaining samples.</summary>
    public void Finish()
    {
        if (_cutter.TryFinish(out ReadOnlySpan<byte> line))
        {
            Take(line);
        }

        results.Add(reader.Finish(), results.Line, [], reader.Fault);
        sink.Append();
    }

    /// <summary>Ends a request, also one that failed.</summary>
    public void End()
    {
        reader.End();
        _cutter.Clear();
    }

    /// <summary>Builds the request's report.</summary>
    /// <remarks>A refused sample counts as a series, since a line may have many.</remarks>
    public WriteReport Report()
    {
        RowOutcome? outcome = sink.Batch.HasOutcome ? sink.Batch.Outcome : null;
        return new WriteReport
        {
            WrittenSamples = sink.Tally.SamplesWritten + sink.Tally.HistogramsWritten - (outcome?.RefusedRows ?? 0),
            WrittenLines = sink.Tally.LinesAccepted,
            RefusedLines = sink.Tally.LinesRejected,
            RefusedSeries = outcome?.RefusedRows ?? 0,
            DetectedPrecision = reader.Unit.Detected,
            Errors = results.Errors,
        }.With(outcome, RowSource.Lines, int.MaxValue).With(sink.Batch.Routed);
    }

    private void Take(ReadOnlySpan<byte> line)
    {
        long number = ++results.Line;
        LongestLineBytes = Math.Max(LongestLineBytes, line.Length);
        if (_cutter.HasDroppedQuote && reader.QuotesSpanLines)
        {
            throw new MalformedMessageException($"Line {number} has quotes beyond the limit of {MaxLineBytes} bytes, so its end is unknown.");
        }

        if (_cutter.IsTruncated && !reader.QuotesSpanLines)
        {
            results.Reject(number, line, $"the line is longer than {MaxLineBytes} bytes; split the series across multiple lines");
            return;
        }

        // Concatenated files have a byte order mark at the start of any line.
        line = line.TrimEnd((byte)'\r');
        line = ByteOrderMark.IsAt(line, 0) ? line[ByteOrderMark.Length..] : line;
        ImportStatus status = reader.Read(line);
        results.Add(status, number, line, reader.Fault);
        _awaitsStart = sink.Starts is not null && status == ImportStatus.Accepted && !_awaitsStart;
        if (!_awaitsStart)
        {
            sink.AppendIfLarge();
        }
    }
}

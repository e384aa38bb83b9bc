using System.Text;
using Tsdb.Ingest.Importing.Lines;
using Tsdb.Ingest.Writing;

namespace Tsdb.Ingest.Importing;

/// <summary>The state of one request that imports text: takes it piece by piece, and keeps errors by line. Not thread-safe.</summary>
/// <param name="sink">Takes samples.</param>
/// <param name="reader">Reads the format's lines into it.</param>
/// <param name="maxReportedErrors">Refused lines that are described.</param>
internal sealed class ImportSession(SampleSink sink, ILineReader reader, int maxReportedErrors)
{
    /// <summary>The longest line: a million samples fit into it.</summary>
    public const int MaxLineBytes = 32 << 20;

    private const int MaxTextBytes = 120; // of a refused line, that are shown

    private readonly LineCutter _cutter = new(MaxLineBytes);
    private List<WriteError> _errors = [];
    private long _line;

    /// <summary>Takes the samples.</summary>
    public SampleSink Sink => sink;

    /// <summary>Begins a request.</summary>
    public void Begin(ImportRequest request, WriteTarget target)
    {
        sink.Begin(target);
        reader.Begin(request);
        _cutter.Clear();
        _errors = [];
        _line = 0;
    }

    /// <summary>Takes the next piece of the body.</summary>
    public void Feed(ReadOnlySpan<byte> piece)
    {
        sink.Tally.BytesRead += piece.Length;
        while (_cutter.TryCut(ref piece, out ReadOnlySpan<byte> line))
        {
            Take(line);
        }
    }

    /// <summary>Takes what is left when the body has ended, and hands all samples to the engine.</summary>
    public void Finish()
    {
        if (_cutter.TryFinish(out ReadOnlySpan<byte> line))
        {
            Take(line);
        }

        Count(reader.Finish(), []);
        sink.Append();
    }

    /// <summary>Ends a request, also one that failed.</summary>
    public void End()
    {
        reader.Rest();
        _cutter.Clear();
    }

    /// <summary>Sums the request up.</summary>
    public WriteReport Report() => new()
    {
        WrittenSamples = sink.Tally.SamplesWritten + sink.Tally.HistogramsWritten,
        WrittenLines = sink.Tally.LinesAccepted,
        RefusedLines = sink.Tally.LinesRefused,
        DetectedPrecision = reader.Unit?.Detected,
        Errors = _errors,
    };

    private void Take(ReadOnlySpan<byte> line)
    {
        _line++;
        if (_cutter.IsCut)
        {
            Refuse(line, $"the line is longer than {MaxLineBytes} bytes; let a series take several lines");
            return;
        }

        Count(reader.Read(line), line);
        sink.AppendIfLarge();
    }

    private void Count(ImportStatus status, ReadOnlySpan<byte> line)
    {
        if (status == ImportStatus.Refused)
        {
            Refuse(line, reader.Fault);
        }
        else if (status == ImportStatus.Taken)
        {
            sink.Tally.LinesAccepted++;
        }
    }

    private void Refuse(ReadOnlySpan<byte> line, string reason)
    {
        sink.Tally.LinesRefused++;
        if (_errors.Count < maxReportedErrors)
        {
            string text = Encoding.UTF8.GetString(line[..Math.Min(line.Length, MaxTextBytes)]).TrimEnd('\r', '\uFFFD');
            _errors.Add(new WriteError(_line, line.Length > MaxTextBytes ? text + "…" : text, reason));
        }
    }
}

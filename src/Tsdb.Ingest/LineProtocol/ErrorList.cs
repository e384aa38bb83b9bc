using System.Text;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Collects the rejected lines of one request, up to the report limit. Not thread-safe.</summary>
internal sealed class ErrorList(LineProtocolOptions options)
{
    /// <summary>Bytes of a line that are shown.</summary>
    private const int MaxTextBytes = 120;

    private List<WriteError> _errors = [];

    /// <summary>Adds a rejected line.</summary>
    /// <param name="fault">What is wrong.</param>
    /// <param name="text">The text, starting at a line.</param>
    /// <param name="at">Where the fault is; the line that holds it is the one reported.</param>
    /// <param name="firstLine">The number of the line <paramref name="text"/> starts with.</param>
    /// <param name="rejection">The storage engine's message if the engine rejected the line; otherwise null.</param>
    public void Add(LineFault fault, ReadOnlySpan<byte> text, int at, long firstLine, string? rejection)
    {
        if (_errors.Count >= options.MaxReportedErrors)
        {
            return;
        }

        ReadOnlySpan<byte> before = text[..at];
        int lineStart = before.LastIndexOf((byte)'\n') + 1;
        long line = firstLine + before.Count((byte)'\n');
        string reason = rejection ?? $"{LineFaultText.Reason(fault, options)} (at byte {at - lineStart + 1})";
        _errors.Add(new WriteError(line, Excerpt(text[lineStart..]), reason));
    }

    /// <summary>Adds to an error, if it is listed, which further lines were rejected with it.</summary>
    public void SetLastLine(long index, long lastLine)
    {
        if (index < _errors.Count && _errors[(int)index] is var error && lastLine > error.Line)
        {
            _errors[(int)index] = error with { Reason = $"{error.Reason}; a quote extends the rejected text through line {lastLine}" };
        }
    }

    /// <summary>Returns the list and starts a new one.</summary>
    public IReadOnlyList<WriteError> Take()
    {
        if (_errors.Count == 0)
        {
            return [];
        }

        List<WriteError> taken = _errors;
        _errors = [];
        return taken;
    }

    private static string Excerpt(ReadOnlySpan<byte> text)
    {
        int end = text.IndexOf((byte)'\n');
        ReadOnlySpan<byte> line = (end < 0 ? text : text[..end]).TrimEnd((byte)'\r');
        if (line.Length <= MaxTextBytes)
        {
            return Encoding.UTF8.GetString(line);
        }

        int cut = MaxTextBytes;
        while (cut > 0 && (line[cut] & 0xC0) == 0x80)
        {
            cut--; // not within a character
        }

        return Encoding.UTF8.GetString(line[..cut]) + "…";
    }
}

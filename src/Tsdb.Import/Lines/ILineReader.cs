using Tsdb.Ingest.Importing;

namespace Tsdb.Import.Lines;

/// <summary>Parses the lines of one format into a sink. Used by one request at a time.</summary>
internal interface ILineReader
{
    /// <summary>Why the last line was rejected, as a sentence fragment.</summary>
    string Fault { get; }

    /// <summary>Converts the numeric timestamps of the request.</summary>
    TimestampUnit Unit { get; }

    /// <summary>Whether quoted text may continue on the next line. Such a reader also gets truncated lines, and must reject them.</summary>
    bool QuotesSpanLines => false;

    /// <summary>Starts a request.</summary>
    void Begin(ImportRequest request);

    /// <summary>Inspects the start of the text before the first line is read.</summary>
    /// <exception cref="Ingest.RemoteWrite.MalformedMessageException">The text is unreadable.</exception>
    void Inspect(TextSample sample)
    {
    }

    /// <summary>Reads a line, without its line ending or byte order mark.</summary>
    ImportStatus Read(ReadOnlySpan<byte> line);

    /// <summary>Signals the end of input. An error in the text as a whole is attributed to the last line.</summary>
    ImportStatus Finish() => ImportStatus.Blank;

    /// <summary>Ends a request and releases oversized buffers.</summary>
    void End()
    {
    }
}

/// <summary>The outcome of reading a line.</summary>
internal enum ImportStatus : byte
{
    /// <summary>The line is empty, a comment or metadata.</summary>
    Blank,

    /// <summary>The whole line was accepted.</summary>
    Accepted,

    /// <summary>The line, or some of its samples, was rejected.</summary>
    Rejected,
}

namespace Tsdb.Ingest.Importing.Lines;

/// <summary>Reads the lines of one format into the sink and the series it was made with. Used by one request at a time.</summary>
internal interface ILineReader
{
    /// <summary>Why the last line was refused, as part of a sentence.</summary>
    string Fault { get; }

    /// <summary>Converts the numeric timestamps of the request.</summary>
    TimestampUnit Unit { get; }

    /// <summary>Begins a request.</summary>
    void Begin(ImportRequest request);

    /// <summary>Looks at the start of the text before its first line is read.</summary>
    /// <exception cref="RemoteWrite.MalformedMessageException">It shows that the text cannot be read.</exception>
    void Inspect(TextSample sample)
    {
    }

    /// <summary>Reads a line, without its line ending or byte order mark.</summary>
    ImportStatus Read(ReadOnlySpan<byte> line);

    /// <summary>Told that there are no more lines; what is wrong with the whole is the last line's fault.</summary>
    ImportStatus Finish() => ImportStatus.Blank;

    /// <summary>Ends a request: lets go of memory that only an unusual one needed.</summary>
    void Rest()
    {
    }
}

/// <summary>What became of a line.</summary>
internal enum ImportStatus : byte
{
    /// <summary>It holds no sample: it is empty, a comment, or metadata.</summary>
    Blank,

    /// <summary>All of it counts.</summary>
    Taken,

    /// <summary>It is refused, or some of its samples are.</summary>
    Refused,
}

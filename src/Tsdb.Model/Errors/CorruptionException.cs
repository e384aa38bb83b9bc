namespace Tsdb.Model.Errors;

/// <summary>Data on disk is corrupt. Identifies the file and offset.</summary>
public sealed class CorruptionException : TsdbException
{
    /// <summary>Initializes the exception.</summary>
    /// <param name="path">The corrupt file.</param>
    /// <param name="offsetBytes">The offset at which the corruption was detected.</param>
    /// <param name="detail">What was expected and what was found.</param>
    public CorruptionException(string path, long offsetBytes, string detail)
        : base($"{path} is corrupt at byte {offsetBytes}: {detail}")
    {
        Path = path;
        OffsetBytes = offsetBytes;
        Detail = detail;
    }

    /// <summary>Initializes the error of a query that needs corrupt data.</summary>
    internal CorruptionException(string message, CorruptionException cause)
        : base(message, cause)
    {
        (Path, OffsetBytes, Detail) = (cause.Path, cause.OffsetBytes, cause.Detail);
        ErrorCode = TsdbErrorCode.CorruptData;
    }

    /// <summary>Initializes the error of a query that needs data which was lost, so that no file has it.</summary>
    internal CorruptionException(string message)
        : base(message)
    {
        (Path, Detail) = ("", message);
        ErrorCode = TsdbErrorCode.CorruptData;
    }

    /// <summary>The corrupt file; empty if a query needs data that was lost earlier.</summary>
    public string Path { get; }

    /// <summary>The offset at which the corruption was detected.</summary>
    public long OffsetBytes { get; }

    /// <summary>What was expected and what was found.</summary>
    public string Detail { get; }
}

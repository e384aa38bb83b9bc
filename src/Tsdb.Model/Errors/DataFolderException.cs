namespace Tsdb.Model.Errors;

/// <summary>A data directory cannot be opened: it is locked by another process, has a newer format version, or is not a data directory.</summary>
public sealed class DataFolderException : TsdbException
{
    /// <summary>Initializes the exception.</summary>
    /// <param name="path">The data directory.</param>
    /// <param name="message">A human-readable reason.</param>
    /// <param name="innerException">The cause, if any.</param>
    public DataFolderException(string path, string message, Exception? innerException = null)
        : base(message, innerException!) => Path = path;

    /// <summary>The data directory.</summary>
    public string Path { get; }
}

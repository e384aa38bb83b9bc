namespace Tsdb.Model.Errors;

/// <summary>The database is temporarily unavailable: it is overloaded, recovering, or the disk is full.</summary>
public sealed class UnavailableException : TsdbException
{
    /// <summary>Initializes the exception.</summary>
    /// <param name="message">A human-readable reason.</param>
    /// <param name="retryAfter">The delay before a retry.</param>
    /// <param name="innerException">The cause, if any.</param>
    public UnavailableException(string message, TimeSpan retryAfter, Exception? innerException = null)
        : base(message, innerException!) => RetryAfter = retryAfter;

    /// <summary>The delay before a retry.</summary>
    public TimeSpan RetryAfter { get; }

    /// <summary>True if the condition is permanent until an operator checks the disk and restarts the server.</summary>
    public bool NeedsRestart { get; init; }

    /// <summary>True while a cluster changes its primary or its in-sync set: a node waits and retries the request instead of returning the error.</summary>
    internal bool IsFailover { get; init; }
}

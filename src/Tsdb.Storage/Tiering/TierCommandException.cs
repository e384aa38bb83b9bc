namespace Tsdb.Storage.Tiering;

/// <summary>An operator's command for the storage tier was rejected, and has changed nothing.</summary>
/// <param name="message">The reason and the remedy.</param>
internal sealed class TierCommandException(string message) : InvalidOperationException(message)
{
    /// <summary>True if it names a holder that does not exist.</summary>
    public bool IsNotFound { get; init; }
}

using Tsdb.Model.Errors;
using Tsdb.Storage.Files;

namespace Tsdb.Storage.Wal.Writing;

/// <summary>The reason why the WAL rejects writes. Immutable.</summary>
/// <param name="Message">The error message for callers.</param>
/// <param name="RetryAfter">The suggested retry delay.</param>
/// <param name="Cause">The disk's error.</param>
/// <param name="IsFinal">True when only a restart ends it.</param>
internal sealed record WalOutage(string Message, TimeSpan RetryAfter, Exception? Cause, bool IsFinal)
{
    private static readonly TimeSpan DiskFullRetry = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PoisonedRetry = TimeSpan.FromMinutes(1); // needs an operator

    /// <summary>True if the directory or file was moved or deleted.</summary>
    public bool IsGone => Cause is DirectoryMissingException;

    /// <summary>True if an operator must intervene: the directory is gone, or the disk failed.</summary>
    public bool NeedsOperator => IsGone || (IsFinal && Cause is not null);

    /// <summary>The directory or file was moved or deleted. Ends when it is restored.</summary>
    public static WalOutage Gone(DirectoryMissingException cause) => new(cause.Message, DiskFullRetry, cause, IsFinal: false);

    /// <summary>The disk is full; it ends when there is space.</summary>
    public static WalOutage DiskFull(string directory, Exception cause) => new(
        $"The disk of the WAL {directory} is full: writes are rejected until space is freed.", DiskFullRetry, cause, IsFinal: false);

    /// <summary>A write or fsync failed. The on-disk state is unknown, and a later successful fsync would prove nothing.</summary>
    public static WalOutage Poisoned(string directory, Exception cause) => new(
        $"The WAL {directory} could not be written or synced ({cause.Message.TrimEnd('.')}). The on-disk state of the last writes is unknown, "
        + "so further writes are rejected: check the disk, then restart.",
        PoisonedRetry,
        cause,
        IsFinal: true);

    /// <summary>The WAL is closed.</summary>
    public static WalOutage Closed(string directory) =>
        new($"The WAL {directory} is closed.", PoisonedRetry, null, IsFinal: true);

    /// <summary>Creates a new exception, so that each caller gets its own stack trace.</summary>
    public UnavailableException ToException() => new(Message, RetryAfter, Cause) { NeedsRestart = IsFinal };
}

namespace Tsdb.Storage.Files;

/// <summary>
/// Selects how to make a file or directory durable on macOS. There, fsync leaves data in the drive's cache; F_FULLFSYNC flushes it, but network and some
/// external volumes do not support it. Stateless.
/// </summary>
internal static class MacSync
{
    /// <summary>F_FULLFSYNC: waits until the drive has flushed its cache.</summary>
    public const int FullSync = 51;

    /// <summary>F_BARRIERFSYNC: prevents the drive from reordering later writes before earlier ones.</summary>
    public const int BarrierSync = 85;

    private const int InvalidArgument = 22;      // EINVAL
    private const int NotForThisDevice = 25;     // ENOTTY
    private const int NotSupported = 45;         // ENOTSUP
    private const int OperationNotSupported = 102; // EOPNOTSUPP

    /// <summary>Syncs with the strongest method that the volume supports.</summary>
    /// <param name="control">Runs a command of fcntl(2); returns the error number, 0 for none.</param>
    /// <param name="sync">Runs fsync(2); returns the same.</param>
    /// <returns>The error number of the method used. An I/O error is never retried with another method, which might not report it.</returns>
    public static int Run(Func<int, int> control, Func<int> sync)
    {
        int error = control(FullSync);
        if (IsMissing(error))
        {
            error = control(BarrierSync);
        }

        return IsMissing(error) ? sync() : error;
    }

    private static bool IsMissing(int error) => error is InvalidArgument or NotForThisDevice or NotSupported or OperationNotSupported;
}

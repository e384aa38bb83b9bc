namespace Tsdb.Storage.Files;

/// <summary>
/// Retries a rename that fails because the file or directory is open, as on Windows. Virus scanners, indexers and other readers usually hold a file only
/// briefly. Safe for concurrent use.
/// </summary>
internal static class RetryingRename
{
    private const int Attempts = 11; // exponential backoff from 1 ms: about 1 s in total

    /// <summary>Renames, retrying for about 1 s while the file is in use.</summary>
    /// <param name="rename">Renames the file or directory.</param>
    /// <param name="isInUse">Returns true if an error means that the file is in use.</param>
    /// <param name="sleep">Waits.</param>
    /// <exception cref="IOException">The last attempt failed.</exception>
    public static void Run(Action rename, Func<IOException, bool> isInUse, Action<TimeSpan> sleep)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                rename();
                return;
            }
            catch (IOException error) when (attempt < Attempts && isInUse(error))
            {
                sleep(TimeSpan.FromMilliseconds(1 << (attempt - 1)));
            }
        }
    }
}

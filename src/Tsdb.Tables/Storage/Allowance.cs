namespace Tsdb.Tables.Storage;

/// <summary>The memory that the points of one slice of a scan may take. Not thread-safe.</summary>
internal sealed class Allowance(long maxBytes)
{
    public long MaxBytes { get; set; } = maxBytes;

    public long UsedBytes { get; private set; }

    /// <exception cref="AllowanceException">It is exceeded.</exception>
    public void Take(long bytes)
    {
        if ((UsedBytes += bytes) > MaxBytes)
        {
            throw new AllowanceException();
        }
    }
}

/// <summary>Abandons a slice that has too many points, so that the scan reads a smaller one.</summary>
internal sealed class AllowanceException() : Model.Errors.TsdbException("The slice has too many points.");

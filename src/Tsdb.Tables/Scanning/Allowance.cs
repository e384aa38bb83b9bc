using Tsdb.Model.Errors;

namespace Tsdb.Tables.Scanning;

/// <summary>The memory that the rows of one slice of a scan may take. Not thread-safe.</summary>
internal sealed class Allowance(long maxBytes)
{
    private const int MinRowsPerSeries = 16;

    public long MaxBytes { get; private set; } = maxBytes;

    public long UsedBytes { get; private set; }

    public static Allowance Unlimited() => new(long.MaxValue / 2);

    /// <summary>Makes room for a few rows of a series, because the cost of finding the series does not shrink with a slice.</summary>
    public void AddSeries(long rowBytes) => MaxBytes += MinRowsPerSeries * rowBytes;

    /// <exception cref="AllowanceException">It is exceeded.</exception>
    public void Take(long bytes)
    {
        Require(bytes);
        UsedBytes += bytes;
    }

    /// <summary>Like <see cref="Take"/>, for a temporary buffer.</summary>
    public void Require(long bytes)
    {
        if (UsedBytes + bytes > MaxBytes)
        {
            throw new AllowanceException();
        }
    }
}

/// <summary>Abandons a slice that has too many rows, so that the scan reads a smaller one.</summary>
internal sealed class AllowanceException() : TsdbException("The slice has too many rows.");

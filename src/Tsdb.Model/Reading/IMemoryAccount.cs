namespace Tsdb.Model.Reading;

/// <summary>Accounts for one reader's memory, so that an oversized read fails only that reader. Not thread-safe.</summary>
internal interface IMemoryAccount
{
    /// <summary>Charges memory before it is allocated.</summary>
    /// <param name="bytes">The number of bytes; must not be negative.</param>
    /// <exception cref="Errors.LimitExceededException">The per-reader limit would be exceeded.</exception>
    /// <exception cref="Errors.UnavailableException">The limit shared by all readers would be exceeded.</exception>
    void Take(long bytes);

    /// <summary>Releases charged memory. Unreleased memory stays charged until the reader finishes.</summary>
    /// <param name="bytes">The number of bytes to release.</param>
    void Give(long bytes);
}

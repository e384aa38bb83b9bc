namespace Tsdb.Model.Files;

/// <summary>A memory-mapped file. Safe for concurrent use until disposed.</summary>
internal interface IMappedFile : IDisposable
{
    /// <summary>The mapped length in bytes.</summary>
    long LengthBytes { get; }

    /// <summary>The address of the first mapped byte. Stable until disposal.</summary>
    unsafe byte* Pointer { get; }

    /// <summary>The number of pages that failed to load from disk. They read as zeros and are also counted in <see cref="Files.LostPages"/>.</summary>
    long LostPages => 0;

    /// <summary>Hints that the pages read so far are not needed soon and can be dropped from the process's resident set.</summary>
    void ReleasePages()
    {
    }
}

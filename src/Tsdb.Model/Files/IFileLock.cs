namespace Tsdb.Model.Files;

/// <summary>A lock acquired by <see cref="IFileSystem.TryLock"/>; dispose it to release it. Safe for concurrent use.</summary>
internal interface IFileLock : IDisposable
{
    /// <summary>False if the path no longer refers to the locked file: it was deleted, moved, replaced or hidden by a mount.</summary>
    bool IsInPlace { get; }
}
